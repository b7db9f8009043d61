using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;

namespace QuilActors.TestKit.Sim;

/// <summary>A process's simulated transport: connections of ordered streams. A partition blocks traffic silently, and a
/// connection stalled for 30 s closes. A dead process is silent until its successor answers with a reset.</summary>
sealed class SimTransport : ITransport, IBlockTransport
{
    static readonly TimeSpan DialDeadline = TimeSpan.FromSeconds(10);
    static readonly TimeSpan DialRetry = TimeSpan.FromSeconds(1);

    readonly List<SimConnection> _connections = [];
    readonly List<BlockLink> _expected = [];
    ITransportEvents? _events;
    long _lastConnection;

    internal SimTransport(SimProcess process, PeerId self)
    {
        (Process, Self) = (process, self);
        Net = process.World.Net;
        Net.Add(this);
    }

    /// <inheritdoc />
    public PeerId Self { get; }

    IBlockTransport? ITransport.Blocks => Net.HasBlockLinks(Process.Node) ? this : null;

    internal SimProcess Process { get; }

    internal SimNetwork Net { get; }

    internal bool IsListening { get; private set; }

    long DialEnd => Process.World.Ticks + DialDeadline.Ticks;

    /// <summary>Whether its connections are a host's, which the peer network of the other end never sees.</summary>
    internal bool DialsDedicated { get; set; }

    /// <summary>Takes those connections. Without it, they are closed.</summary>
    internal Action<SimConnection>? OnDedicated { get; set; }

    /// <inheritdoc />
    public void Start(ITransportEvents events) => _events = events;

    /// <inheritdoc />
    public Multiaddr Listen(Multiaddr address)
    {
        IsListening = true;
        return SimNetwork.AddressOf(Process.Node);
    }

    /// <inheritdoc />
    public void StopListening(Multiaddr bound) => IsListening = false;

    /// <inheritdoc />
    public void Dial(Multiaddr address, long attempt)
    {
        if (Net.IndexOf(address) is { } index)
            TryConnect(new Call(index, address.Peer, (other, back) => Accept(other, attempt, back), Fail), DialEnd);
        else
            After(TimeSpan.Zero, () => Fail("no such address"));

        void Fail(string reason) => _events?.OnDialFailed(attempt, reason);
    }

    void IBlockTransport.Dial(Multiaddr address, BlockLink link) => TryConnect(
        new Call(Net.IndexOf(address)!.Value, null, (other, back) => Accept(other, link, back), link.Close), DialEnd);

    void IBlockTransport.Expect(BlockLink link)
    {
        _expected.RemoveAll(static one => one.Fault is not null);
        _expected.Add(link);
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync()
    {
        Disconnect();
        return ValueTask.CompletedTask;
    }

    /// <summary>Ends all connections at once.</summary>
    internal void Disconnect()
    {
        foreach (var connection in _connections.ToArray())
            connection.Close("disconnected");
    }

    /// <summary>Loses all that the present connections send from now on, in both directions.</summary>
    internal void DropSilently() => _connections.ForEach(static connection => connection.IsDropped = true);

    internal void Forget(SimConnection connection) => _connections.Remove(connection);

    /// <summary>One connection attempt, which takes a round trip.</summary>
    void TryConnect(Call call, long deadline)
    {
        var (own, index, world) = (Process.Node.Index, call.Index, Process.World);
        var there = Net.LinkOf(own, index).ArrivalOf(0, world.Ticks);
        world.Push(there, new WorldAction(() =>
        {
            if (Process.IsDead)
                return;
            if (Net.IsBlocked(own, index) || Net.IsBlocked(index, own)
                || world.Nodes[index].Process is { IsPaused: true })
            {
                if (world.Ticks >= deadline)
                    call.Fail("no answer");
                else
                    After(DialRetry, () => TryConnect(call, deadline));
                return;
            }
            var back = Net.LinkOf(index, own).ArrivalOf(0, world.Ticks) - world.Ticks;
            var other = Net.Find(index);
            if (other is null)
                After(new TimeSpan(back), () => call.Fail("refused"));
            else if (call.Expected is { } peer && peer != other.Self)
                After(new TimeSpan(back), () => call.Fail("another peer answers"));
            else
                call.Accept(other, back);
        }));
    }

    void Accept(SimTransport other, long attempt, long back)
    {
        var (mine, theirs) = Connect(other, TransportLimits.YamuxWindowBytes);
        if (!DialsDedicated)
            other._events?.OnConnection(theirs, null);
        else if (other.OnDedicated is { } accept)
            accept(theirs);
        else
            theirs.Close("no protocol in common");
        After(new TimeSpan(back), () => _events?.OnConnection(mine, attempt));
    }

    void Accept(SimTransport other, BlockLink link, long back)
    {
        if (other._expected.Find(one => one.Ticket == link.Ticket) is not { } expected)
        {
            After(new TimeSpan(back), () => link.Close("refused by the listener"));
            return;
        }
        other._expected.Remove(expected);
        var (mine, theirs) = Connect(other, SimBlockWire.WindowBytes);
        new SimBlockWire(theirs, expected).Start();
        After(new TimeSpan(back), new SimBlockWire(mine, link).Start);
    }

    (SimConnection Mine, SimConnection Theirs) Connect(SimTransport other, int windowBytes)
    {
        var mine = NewConnection(other, PeerDirection.Outbound, windowBytes);
        var theirs = other.NewConnection(this, PeerDirection.Inbound, windowBytes);
        mine.Bind(theirs);
        theirs.Bind(mine);
        return (mine, theirs);
    }

    SimConnection NewConnection(SimTransport other, PeerDirection direction, int windowBytes)
    {
        var connection = new SimConnection(this, ++_lastConnection, other, direction) { WindowBytes = windowBytes };
        _connections.Add(connection);
        return connection;
    }

    void After(TimeSpan span, Action action)
        => Process.World.Push(Process.World.Ticks + span.Ticks, new WorldAction(action, Process));

    /// <summary>A dial. Accept takes the listener, and the ticks that its answer needs.</summary>
    sealed record Call(int Index, PeerId? Expected, Action<SimTransport, long> Accept, Action<string> Fail);
}
