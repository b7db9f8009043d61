using System.Net;
using QuilActors.Protocols.Peers;

namespace QuilActors.TestKit.Sim;

/// <summary>The simulated network: a directed link between every two nodes, carrying datagrams and the connections of
/// <see cref="SimTransport"/>.</summary>
public sealed class SimNetwork
{
    /// <summary>The longest delay of a replayed datagram.</summary>
    public static readonly TimeSpan ReplayMax = TimeSpan.FromSeconds(60);

    const ushort Port = 8_336;

    static readonly TraceName DatagramName = new("datagram");

    readonly World _world;
    readonly Dictionary<long, LinkState> _links = [];
    readonly List<ActivePartition> _partitions = [];
    readonly List<SimTransport> _transports = [];

    internal SimNetwork(World world) => _world = world;

    /// <summary>The default link settings.</summary>
    public Link Default { get; set; } = Link.Lan;

    /// <summary>Datagrams sent, delivered and lost for whatever reason.</summary>
    public NetCounts Counts { get; } = new();

    /// <summary>False for a node whose transport has only streams. Set it before nodes start.</summary>
    internal Func<SimNode, bool> HasBlockLinks { get; set; } = static _ => true;

    /// <summary>Sees each record that a node sends on a block link, and returns the bytes that travel instead.
    /// </summary>
    internal Func<SimNode, byte[], byte[]> OnBlockRecord { get; set; } = static (_, record) => record;

    internal ulong Seed => _world.Seed;

    internal World World => _world;

    /// <summary>Settings of one directed link.</summary>
    public void Set(SimNode from, SimNode to, Link link) => LinkOf(from.Index, to.Index).Own = link;

    /// <summary>Datagrams for which the predicate is false are lost.</summary>
    public void Filter(SimNode from, SimNode to, Func<ReadOnlyMemory<byte>, bool> predicate)
        => LinkOf(from.Index, to.Index).Filter = predicate;

    /// <summary>Partitions two groups until the returned action is called or the network is healed.</summary>
    /// <exception cref="ArgumentException">As for <see cref="FaultBuilder.Partition"/>.</exception>
    public Action Partition(IEnumerable<SimNode> a, IEnumerable<SimNode> b, bool oneWay = false)
    {
        var (first, second) = FaultRules.SidesOf(a, b);
        return AddPartition(first, second, oneWay);
    }

    /// <summary>Partitions a node from all others.</summary>
    public Action Isolate(SimNode node) => AddPartition([node.Index], [], false);

    /// <summary>Whether a partition currently blocks this link.</summary>
    public bool IsBlocked(SimNode from, SimNode to) => IsBlocked(from.Index, to.Index);

    /// <summary>Ends all partitions, throttles, clogs and injected loss.</summary>
    public void Heal() => Heal(_world.Nodes);

    /// <summary>Ends the network faults between these nodes.</summary>
    public void Heal(IReadOnlyCollection<SimNode> nodes)
    {
        var among = nodes.Select(node => node.Index).ToHashSet();
        _partitions.RemoveAll(cut => among.Any(from => among.Any(to => from != to && cut.Parts(from, to))));
        foreach (var link in _links.Values.Where(link => among.Contains(link.From) && among.Contains(link.To)))
            (link.Throttle, link.ClogUntil, link.Loss) = (0, 0, 0);
    }

    /// <summary>Records all datagrams that arrive on a link from now on.</summary>
    public PacketLog Record(SimNode from, SimNode to) => LinkOf(from.Index, to.Index).Log = new PacketLog();

    /// <summary>Delivers datagrams recorded in any world at their original times, ignoring loss and
    /// partitions.</summary>
    public void Replay(PacketLog log, SimNode from, SimNode to)
    {
        foreach (var packet in log.Packets)
            _world.At(packet.At, () => Hand(from, to, packet.Bytes));
    }

    /// <summary>The address under which a node listens.</summary>
    internal static Multiaddr AddressOf(SimNode node) => AddressOf(node.Index);

    /// <summary>Sends a datagram: it may be lost, late, doubled or come out of order.</summary>
    public void Send(SimNode from, SimNode to, ReadOnlyMemory<byte> bytes)
    {
        Counts.Sent++;
        var link = LinkOf(from.Index, to.Index);
        var settings = link.Settings;
        if (IsBlocked(from.Index, to.Index) || link.Filter?.Invoke(bytes) == false
            || link.OnTheWay >= settings.Capacity || (settings.Loss > 0 && link.Random.Chance(settings.Loss))
            || (link.Loss > 0 && link.Random.Chance(link.Loss)))
        {
            Counts.Lost++;
            return;
        }
        var arrival = link.ArrivalOf(bytes.Length, _world.Ticks);
        if (settings.Reorder > 0 && link.Random.Chance(settings.Reorder))
            arrival += link.Latency.Draw(link.Random);
        Deliver(link, to, bytes, arrival);
        if (settings.Duplicate > 0 && link.Random.Chance(settings.Duplicate))
            Deliver(link, to, bytes, arrival + link.Latency.Draw(link.Random));
        if (settings.Replay > 0 && link.Random.Chance(settings.Replay))
            Deliver(link, to, bytes, arrival + (long)link.Random.Below((ulong)ReplayMax.Ticks));
    }

    internal bool IsBlocked(int from, int to)
    {
        foreach (var cut in _partitions)
        {
            if (cut.Blocks(from, to))
                return true;
        }
        return false;
    }

    internal LinkState LinkOf(int from, int to)
    {
        var key = ((long)from << 32) | (uint)to;
        if (!_links.TryGetValue(key, out var link))
            _links.Add(key, link = new LinkState(this, from, to));
        return link;
    }

    /// <param name="a">The first group.</param>
    /// <param name="b">The second one; empty: all others.</param>
    /// <param name="oneWay">Blocks only traffic from the first group to the second.</param>
    /// <param name="every">The flapping period (half down, half up); 0 for always down.</param>
    internal Action AddPartition(IReadOnlyList<int> a, IReadOnlyList<int> b, bool oneWay, TimeSpan every = default)
    {
        var cut = new ActivePartition(a, b, oneWay, _world, every.Ticks / 2);
        _partitions.Add(cut);
        return () => _partitions.Remove(cut);
    }

    internal Action Throttle(IReadOnlyList<int> nodes, long bytesPerSecond)
    {
        var links = LinksOf(nodes).ToArray();
        foreach (var link in links)
            link.Throttle = bytesPerSecond;
        return () =>
        {
            foreach (var link in links)
                link.Throttle = 0;
        };
    }

    /// <summary>Injects per-packet loss, so longer messages on a connection are delayed more.</summary>
    internal Action Lose(IReadOnlyList<int> nodes, double chance)
    {
        var links = LinksOf(nodes).ToArray();
        foreach (var link in links)
            link.Loss = chance;
        return () =>
        {
            foreach (var link in links)
                link.Loss = 0;
        };
    }

    internal void Clog(IReadOnlyList<int> nodes, TimeSpan until)
    {
        foreach (var link in LinksOf(nodes))
            link.ClogUntil = until.Ticks;
    }

    internal void Disconnect(IReadOnlyList<int> nodes)
    {
        foreach (var transport in _transports.Where(t => nodes.Contains(t.Process.Node.Index)).ToArray())
            transport.Disconnect();
    }

    internal void Add(SimTransport transport)
    {
        _transports.Add(transport);
        transport.Process.OnGone(() => _transports.Remove(transport));
    }

    /// <summary>The node's listening transport, or null.</summary>
    internal SimTransport? Find(int index)
        => _world.Nodes[index].Process is { } process
            ? _transports.Find(t => ReferenceEquals(t.Process, process) && t.IsListening)
            : null;

    internal static Multiaddr AddressOf(int index)
        => new(HostKind.Ip4, $"10.{index >> 16 & 255}.{index >> 8 & 255}.{index & 255}", Port);

    internal int? IndexOf(Multiaddr address)
    {
        if (!IPAddress.TryParse(address.Host, out var ip) || ip.GetAddressBytes() is not [10, var a, var b, var c])
            return null;
        var index = a << 16 | b << 8 | c;
        return index < _world.Nodes.Count ? index : null;
    }

    IEnumerable<LinkState> LinksOf(IReadOnlyList<int> nodes)
    {
        foreach (var node in nodes)
        {
            foreach (var other in _world.Nodes)
            {
                if (other.Index == node)
                    continue;
                yield return LinkOf(node, other.Index);
                yield return LinkOf(other.Index, node);
            }
        }
    }

    void Hand(SimNode from, SimNode to, ReadOnlyMemory<byte> bytes)
    {
        if (to.Process is not { OnDatagram: { } handler } process)
        {
            Counts.Lost++;
            return;
        }
        Counts.Delivered++;
        _world.Record(to.Index, TraceKind.Net, DatagramName, Trace.HashOf(bytes.Span));
        if (process.IsPaused)
            PutOff(process, handler, from, bytes);
        else
            handler(from, bytes);
    }

    static void PutOff(
        SimProcess process, Action<SimNode, ReadOnlyMemory<byte>> handler, SimNode from, ReadOnlyMemory<byte> bytes)
        => process.WhenAwake(() => handler(from, bytes));

    void Deliver(LinkState link, SimNode to, ReadOnlyMemory<byte> bytes, long arrival)
    {
        link.OnTheWay++;
        _world.Push(arrival, new Datagram(this, link, to, bytes));
    }

    sealed class Datagram(SimNetwork net, LinkState link, SimNode to, ReadOnlyMemory<byte> bytes) : SimEvent
    {
        public override void Happen()
        {
            link.OnTheWay--;
            if (net.IsBlocked(link.From, link.To))
            {
                net.Counts.Lost++;
                return;
            }
            link.Log?.Add(net._world.Now, bytes);
            net.Hand(net._world.Nodes[link.From], to, bytes);
        }
    }

    /// <summary>An active partition between two groups.</summary>
    sealed class ActivePartition
    {
        readonly byte[] _sides;
        readonly bool _isFromOthers;
        readonly bool _oneWay;
        readonly World _world;
        readonly long _since;
        readonly long _turnTicks;

        public ActivePartition(IReadOnlyList<int> a, IReadOnlyList<int> b, bool oneWay, World world, long turnTicks)
        {
            (_world, _since, _turnTicks) = (world, world.Ticks, turnTicks);
            _sides = new byte[a.Concat(b).DefaultIfEmpty(-1).Max() + 1];
            foreach (var node in b)
                _sides[node] = 2;
            foreach (var node in a)
                _sides[node] = 1;
            (_isFromOthers, _oneWay) = (b.Count == 0, oneWay);
        }

        /// <summary>Whether a packet is lost now.</summary>
        public bool Blocks(int from, int to)
            => (_turnTicks == 0 || (_world.Ticks - _since) / _turnTicks % 2 == 0) && Parts(from, to);

        public bool Parts(int from, int to)
        {
            var (first, second) = (SideOf(from), SideOf(to));
            return (first == 1 && second == 2) || (!_oneWay && first == 2 && second == 1);
        }

        byte SideOf(int node)
        {
            var side = node < _sides.Length ? _sides[node] : (byte)0;
            return side == 0 && _isFromOthers ? (byte)2 : side;
        }
    }
}

/// <summary>Datagram counters.</summary>
public sealed class NetCounts
{
    /// <summary>Handed to the network.</summary>
    public long Sent { get; internal set; }

    /// <summary>Handed to a receiver; a doubled one counts twice.</summary>
    public long Delivered { get; internal set; }

    /// <summary>Lost for whatever reason.</summary>
    public long Lost { get; internal set; }
}
