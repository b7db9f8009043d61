using Akka.Actor;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Actors.Contracts;

/// <summary>On the event stream: <see cref="LevelStatus.Level"/> has risen.</summary>
sealed record LevelRaised(int Level);

/// <summary>The final level of a node's chain, which decides what the node may write. It never falls. It may lag behind
/// that of other members, so reading and accepting data must not depend on it.</summary>
sealed class LevelStatus(ActorSystem system) : IExtension
{
    volatile int _level = ChainLevel.Initial;

    public int Level => _level;

    public static LevelStatus Of(ActorSystem system) => Id.Instance.Apply(system);

    /// <summary>Sends the actor every later <see cref="LevelRaised"/>, and returns the current level.</summary>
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
