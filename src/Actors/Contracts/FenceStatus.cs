using Akka.Actor;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Contracts;

/// <summary>This member's copy of the <see cref="AccountFence"/>, which /user/storage/catalog keeps current.</summary>
sealed class FenceStatus : IExtension
{
    volatile AccountFence? _fence;

    /// <summary>Null while the member may write and delete.</summary>
    public AccountFence? Fence
    {
        get => _fence;
        set => _fence = value;
    }

    public static FenceStatus Of(ActorSystem system) => Id.Instance.Apply(system);

    sealed class Id : ExtensionIdProvider<FenceStatus>
    {
        public static readonly Id Instance = new();

        public override FenceStatus CreateExtension(ExtendedActorSystem system) => new();
    }
}
