using Akka.Actor;
using QuilActors.Protocols.Hypergraph.Replication;

namespace QuilActors.Actors.Contracts;

/// <summary>This node's <see cref="MajorityDistance"/>, which /user/shards keeps current.</summary>
sealed class DistanceStatus : IExtension
{
    volatile MajorityDistance _distance = MajorityDistance.Unknown;

    public MajorityDistance Distance
    {
        get => _distance;
        set => _distance = value;
    }

    public static DistanceStatus Of(ActorSystem system) => Id.Instance.Apply(system);

    sealed class Id : ExtensionIdProvider<DistanceStatus>
    {
        public static readonly Id Instance = new();

        public override DistanceStatus CreateExtension(ExtendedActorSystem system) => new();
    }
}
