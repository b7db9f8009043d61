using Akka.Actor;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Actors.Contracts;

/// <summary>On the event stream: <see cref="LevelStatus.Chain"/> has risen.</summary>
sealed record LevelRaised(int Level);

/// <summary>A node's levels, which never fall. They may lag behind those of other members, so reading and accepting
/// data must not depend on them.</summary>
sealed class LevelStatus(ActorSystem system) : IExtension
{
    volatile int _level = ChainLevel.Initial;

    /// <summary>The final level of the node's own chain, which decides what may be submitted to it.</summary>
    public int Chain => _level;

    /// <summary>The level that decides which formats the services write.</summary>
    public int Level => Math.Max(ChainLevel.Floor, _level);

    public static LevelStatus Of(ActorSystem system) => Id.Instance.Apply(system);

    /// <summary>Sends the actor every later <see cref="LevelRaised"/>, and returns the chain's level.</summary>
    public int Subscribe(IActorRef actor)
    {
        system.EventStream.Subscribe(actor, typeof(LevelRaised));
        return _level;
    }

    public void Raise(int level)
    {
        if (level > _level)
            system.EventStream.Publish(new LevelRaised(_level = level));
    }

    sealed class Id : ExtensionIdProvider<LevelStatus>
    {
        public static readonly Id Instance = new();

        public override LevelStatus CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
