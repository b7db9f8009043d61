using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Rollback;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Rollback;

/// <summary>What the <see cref="RollbackGuard"/> needs of a member or validator.</summary>
sealed record GuardSettings(
    NodeIdentity Identity, Genesis Genesis, Func<int, byte[]> RandomBytes, IStateMarkerStore? StateMarker)
{
    public bool DialsPeers { get; init; } = true;

    /// <summary>Parts that the node does not run, and that have nothing to catch up with.</summary>
    public StateParts Absent { get; init; }

    /// <summary>Its witnesses are the seats. Nobody can tell it all that it has signed, so it never catches up.
    /// </summary>
    public bool IsValidator { get; init; }

    public static GuardSettings Of(NodePorts ports)
        => new(ports.Identity, ports.Genesis, ports.RandomBytes, ports.StateMarker)
        {
            DialsPeers = ports.Net.Bootstrap.Count > 0,
            Absent = (ports.HasServices ? StateParts.None : StateParts.Table)
                | (ports.Vault is null ? StateParts.Chat : StateParts.None),
        };
}
