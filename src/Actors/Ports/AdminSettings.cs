using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ports;

/// <summary>Information for the admin API that comes from the host rather than from an actor.</summary>
sealed record AdminSettings
{
    public required NodeIdentity Identity { get; init; }

    /// <summary>That of the node's own network.</summary>
    internal ChainId Chain { get; init; }

    /// <summary>The build version.</summary>
    public required string Version { get; init; }

    /// <summary>The VDF's code path, e.g. <c>mpn</c>.</summary>
    public string VdfPath { get; init; } = "";

    /// <summary>Known node names by consensus address.</summary>
    public IReadOnlyDictionary<Bytes32, string> Names { get; init; } = new Dictionary<Bytes32, string>();

    /// <summary>The same names by peer id.</summary>
    public IReadOnlyDictionary<string, string> PeerNames { get; init; } = new Dictionary<string, string>();

    /// <summary>The refresh interval of the overview.</summary>
    public TimeSpan Turn { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Working set of the process in bytes.</summary>
    public Func<long> MemoryBytes { get; init; } = static () => 0;

    /// <summary>Bytes of the data folder's disk.</summary>
    internal Func<(long Free, long Total)> Disk { get; init; } = static () => default;

    /// <summary>The same for the working copies of apps.</summary>
    internal Func<(long Free, long Total)> AppsDisk { get; init; } = static () => default;

    /// <summary>Null where the actors are not a whole node: health then follows from the status alone.</summary>
    internal ProbeSettings? Probes { get; init; }
}
