using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A holder's own view of its state.</summary>
/// <param name="Account">The public key of the account; null until it is known, and on a market.</param>
/// <param name="Revision">Of the deal; 0 before the first piece.</param>
/// <param name="LastRequest">When a member last called; null if none has since the start.</param>
/// <param name="Problem">A disk failure of the last ten minutes.</param>
sealed record HolderProcessView(
    string Name, Bytes32 Key, Bytes32? Account, uint AccountEpoch, ulong Revision, long SizeBytes, long UsedBytes,
    long FreeBytes, long Pieces, long DamagedPieces, Instant? LastRequest, string? Problem)
{
    /// <summary>The addresses for <c>quil storage add</c>.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>Files that no list has. They are kept until the account or the operator lists or drops them.</summary>
    public long UnlistedPieces { get; init; }

    public long UnlistedBytes { get; init; }

    /// <summary>Dropped pieces that can still be restored. Their space counts as free.</summary>
    public long TrashPieces { get; init; }

    public long TrashBytes { get; init; }

    /// <summary>The running time for which a piece stays in the trash, unless its space is needed.</summary>
    public long TrashSeconds { get; init; }

    /// <summary>Null while a holder of one account does not know that account's chain.</summary>
    public HolderMarketView? Market { get; init; }

    /// <summary>Absent unless it sells cores.</summary>
    public WorkerView? Worker { get; init; }

    /// <summary>Absent unless `quil.holder.map-port` is on.</summary>
    public PortMappingView? PortMapping { get; init; }

    /// <summary>Only if they were asked for.</summary>
    internal PayoutsView? Payouts { get; init; }
}

/// <summary>The port that a holder has asked its router to forward.</summary>
/// <param name="Report">What the router does, or the cause and remedy of a failure.</param>
sealed record PortMappingView(string Report, bool HasFailed)
{
    /// <summary>Where others reach the holder; absent while no port is mapped.</summary>
    public string? Address { get; init; }

    /// <summary>One of: PCP, NAT-PMP, UPnP. Absent while no port is mapped.</summary>
    public string? Protocol { get; init; }

    internal string? Problem => HasFailed ? Report : null;
}

/// <summary>The tasks that a holder runs for its accounts (experimental).</summary>
/// <param name="Cores">The most tasks at a time.</param>
/// <param name="Running">The tasks that have a core.</param>
/// <param name="Finished">The tasks since the holder started.</param>
/// <param name="StagedBytes">The modules, inputs and results in its memory.</param>
sealed record WorkerView(int Cores, int Running, long Finished, long StagedBytes);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(UnitsConverter), typeof(HexConverter), typeof(InstantConverter)])]
[JsonSerializable(typeof(HolderProcessView))]
[JsonSerializable(typeof(PayoutsView))]
sealed partial class HolderProcessJson : JsonSerializerContext;
