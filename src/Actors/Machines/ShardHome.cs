using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Machines;

/// <summary>A shard as an entity of Cluster Sharding. Its machine runs the shard for the one that leads, until it is
/// handed off.</summary>
sealed class ShardHome : ReceiveActor
{
    readonly HashSet<IActorRef> _lines = [];
    bool _isHandedOff;

    /// <param name="machine">The address of this one.</param>
    /// <param name="take">Gets the wish of another machine and this end of its line.</param>
    public ShardHome(string machine, Action<ShardWanted, IActorRef> take)
    {
        Receive<FindHome>(_ => Sender.Tell(new HomeFound(machine)));
        Receive<ShardWanted>(wanted =>
        {
            var asker = Sender;
            // The home came here while the wish was on its way; who leads needs no line to itself.
            if (asker.Path.Address.HasLocalScope || _isHandedOff)
            {
                asker.Tell(new LineClosed());
                return;
            }
            var line = Context.Watch(Context.ActorOf(NodeProps.Of(() => new MachineLine(asker, new LineEvents()))));
            _lines.Add(line);
            take(wanted, line);
        });
        Receive<HandOff>(_ =>
        {
            _isHandedOff = true;
            foreach (var line in _lines)
                line.Tell(new ShardMoves());
            EndIfDone();
        });
        Receive<Terminated>(ended =>
        {
            _lines.Remove(ended.ActorRef);
            EndIfDone();
        });
    }

    protected override SupervisorStrategy SupervisorStrategy()
        => new OneForOneStrategy(static _ => Directive.Stop);

    void EndIfDone()
    {
        if (_isHandedOff && _lines.Count == 0)
            Context.Stop(Self);
    }

    /// <summary>The machine that leads is asked to close the line, which it does when the shard has ended its writes.
    /// </summary>
    internal sealed record HandOff;

    /// <summary>A shard of the hypergraph is an entity, and its group what Cluster Sharding calls a shard.</summary>
    internal sealed class Numbers : IMessageExtractor
    {
        public string? EntityId(object message) => message switch
        {
            FindHome find => find.Shard.ToString(CultureInfo.InvariantCulture),
            ShardWanted wanted => wanted.Shard.ToString(CultureInfo.InvariantCulture),
            _ => null,
        };

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => EntityId(message) is { } entity ? ShardId(entity) : null;

        public string ShardId(string entityId, object? messageHint = null) => ShardSpread
            .GroupOf(uint.Parse(entityId, CultureInfo.InvariantCulture)).ToString(CultureInfo.InvariantCulture);
    }
}

/// <summary>Asks where a shard belongs. One that has no home gets one.</summary>
public sealed record FindHome(uint Shard) : IMachineMessage, ICanonical<FindHome>
{
    public void Write(CanonicalWriter writer) => writer.U32(Shard);

    public static FindHome Read(ref CanonicalReader reader) => new(reader.U32());
}

/// <summary>The answer to <see cref="FindHome"/>.</summary>
/// <param name="Address">See <see cref="Machine.Address"/>.</param>
public sealed record HomeFound(string Address) : IMachineMessage, ICanonical<HomeFound>
{
    public void Write(CanonicalWriter writer) => writer.Text(Address);

    public static HomeFound Read(ref CanonicalReader reader) => new(reader.Text(Machine.AddressMax));
}
