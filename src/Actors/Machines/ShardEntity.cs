using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Machines;

/// <summary>The Cluster Sharding entity of a shard. The leading machine runs the shard on the machine of this actor,
/// and a hand-off waits until the shard has stopped there.</summary>
sealed class ShardEntity : ReceiveActor
{
    /// <param name="machine">This machine's address.</param>
    /// <param name="shard">Its number.</param>
    public ShardEntity(string machine, uint shard)
    {
        Receive<FindAllocation>(_ => Sender.Tell(new HomeFound(machine)));
        Receive<HandOff>(
            _ => Context.ActorSelection($"/user/{ShardChannelListener.Name}").Tell(new ReturnShard(shard), Self));
        Receive<ReturnShard>(_ => Context.Stop(Self));
    }

    internal sealed record HandOff;

    /// <summary>A shard of the hypergraph is an entity, and its group what Cluster Sharding calls a shard.</summary>
    internal sealed class ShardIdExtractor : IMessageExtractor
    {
        public string? EntityId(object message)
            => (message as FindAllocation)?.Shard.ToString(CultureInfo.InvariantCulture);

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => EntityId(message) is { } entity ? ShardId(entity) : null;

        public string ShardId(string entityId, object? messageHint = null) => ShardSpread
            .GroupOf(uint.Parse(entityId, CultureInfo.InvariantCulture)).ToString(CultureInfo.InvariantCulture);
    }
}

/// <summary>Asks which machine a shard is allocated to, allocating it if necessary.</summary>
sealed record FindAllocation(uint Shard) : IMachineMessage, ICanonical<FindAllocation>
{
    public void Write(CanonicalWriter writer) => writer.U32(Shard);

    public static FindAllocation Read(ref CanonicalReader reader) => new(reader.U32());
}

/// <summary>The answer to <see cref="FindAllocation"/>.</summary>
/// <param name="Address">See <see cref="Machine.Address"/>.</param>
sealed record HomeFound(string Address) : IMachineMessage, ICanonical<HomeFound>
{
    public void Write(CanonicalWriter writer) => writer.Text(Address);

    public static HomeFound Read(ref CanonicalReader reader) => new(reader.Text(Machine.AddressMax));
}
