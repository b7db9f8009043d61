using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Inspection;

namespace QuilActors.Actors.Systems;

/// <summary>The random source and fault injection of an actor system.</summary>
sealed class NodeRandomness : IExtension
{
    NodeRandomness(ActorSystem system)
    {
        var setup = system.Settings.Setup.Get<NodeSystemSetup>();
        Random = (setup.HasValue ? setup.Value.Random : null) ?? HostRandom.Instance;
        Faults = (setup.HasValue ? setup.Value.Faults : null) ?? NoFaults.Instance;
    }

    public IRandomSource Random { get; }

    public IFaultPoints Faults { get; }

    public static NodeRandomness Of(ActorSystem system) => Id.Instance.Apply(system);

    sealed class Id : ExtensionIdProvider<NodeRandomness>
    {
        public static readonly Id Instance = new();

        public override NodeRandomness CreateExtension(ExtendedActorSystem system) => new(system);
    }

    sealed class NoFaults : IFaultPoints
    {
        public static readonly NoFaults Instance = new();

        public bool Chance(string point, double probability) => false;
    }
}

/// <summary>Randomness from the operating system.</summary>
sealed class HostRandom : IRandomSource
{
    public static readonly HostRandom Instance = new();

    public ulong Next() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    public IRandomSource Fork(string label) => this;
}
