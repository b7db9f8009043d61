using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors;

/// <summary>The dependencies and settings of /user/holder. <see cref="HolderOptions"/> describes the settings.
/// </summary>
sealed record HolderPorts(IHolderDisk Disk)
{
    public Bytes32? Account { get; init; }

    public IReadOnlyList<Bytes32> Founders { get; init; } = [];

    public long? SizeBytes { get; init; }

    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromDays(30);

    /// <summary>Starts blocking work on another thread; the flag marks long work. Null, as in a simulation, runs it in
    /// the actor.</summary>
    public Action<Action, bool>? Offload { get; init; }
}
