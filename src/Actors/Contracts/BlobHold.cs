using Akka.Actor;

namespace QuilActors.Actors.Contracts;

/// <summary>Keeps the blocks of deleted objects on this member while it copies an earlier state to a backup.</summary>
sealed class BlobHold : IExtension
{
    volatile bool _isHeld;

    public bool IsHeld
    {
        get => _isHeld;
        set => _isHeld = value;
    }

    public static BlobHold Of(ActorSystem system) => Id.Instance.Apply(system);

    sealed class Id : ExtensionIdProvider<BlobHold>
    {
        public static readonly Id Instance = new();

        public override BlobHold CreateExtension(ExtendedActorSystem system) => new();
    }
}
