using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>The state of an account's storage on holders.</summary>
sealed record StorageStatusView
{
    /// <summary>The erasure code, such as 4/6; null until one is set.</summary>
    public string? Code { get; init; }

    /// <summary>The name of the member that stripes and repairs. Null if it could not be asked; the health of holders
    /// and stripes is then unknown.</summary>
    public string? Steward { get; init; }

    /// <summary>Bytes of blocks that the usable holders can store with this code, including those stored.</summary>
    public long CapacityBytes { get; init; }

    /// <summary>Bytes of further blocks that fit.</summary>
    public long FreeBytes { get; init; }

    /// <summary>Bytes of live blocks in stripes.</summary>
    public long StripedBytes { get; init; }

    /// <summary>Bytes of blocks that are still on the members' disks.</summary>
    public long UnstripedBytes { get; init; }

    /// <summary>Bytes on holders that are freed once the deletion grace period and the recovery points allow.</summary>
    public long RetiredBytes { get; init; }

    public long Stripes { get; init; }

    /// <summary>Stripes with an unavailable piece, including the unreadable ones.</summary>
    public long DegradedStripes { get; init; }

    /// <summary>Stripes with too few available pieces to be read.</summary>
    public long UnreadableStripes { get; init; }

    /// <summary>The stripe that can lose the fewest pieces; null if there are no stripes.</summary>
    public StripeHealthView? Weakest { get; init; }

    /// <summary>Pieces that no known stripe lists. They are kept until an operator prunes them.</summary>
    public long UnknownPieces { get; init; }

    /// <summary>Why the members are read-only, with the remedy; null unless they have proof of a newer state.</summary>
    public string? Fence { get; init; }

    public IReadOnlyList<StorageHolderView> Holders { get; init; } = [];

    public IReadOnlyList<StorageWorkView> Work { get; init; } = [];

    /// <summary>Null unless the account has joined a market.</summary>
    public PurchaseView? Market { get; init; }

    /// <summary>What needs an operator's attention, each with its remedy.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>The newest recovery point; null if there is none.</summary>
    public LastRecoveryPointView? RecoveryPoint { get; init; }
}

/// <summary>How many pieces of a stripe can be read.</summary>
/// <param name="Needed">The pieces that restore the data.</param>
sealed record StripeHealthView(int Available, int Needed, int Total);

/// <summary>One holder as the steward sees it.</summary>
/// <param name="Zone">Null if the holder is a zone of its own.</param>
/// <param name="Reason">Why it is not healthy.</param>
sealed record StorageHolderView(
    string Name, Bytes32 Key, IReadOnlyList<string> Addresses, string? Zone, HolderCondition State, string? Reason,
    long SizeBytes, long UsedBytes, long Pieces, long DamagedPieces);

enum HolderCondition
{
    /// <summary>The steward has not asked it yet.</summary>
    Unknown,
    Healthy,
    Full,
    Slow,

    /// <summary>It does not answer, but its pieces still count.</summary>
    Silent,

    /// <summary>It returned wrong data.</summary>
    Faulty,

    /// <summary>It has been silent for so long that its pieces are rebuilt elsewhere.</summary>
    Lost,
    Draining,

    /// <summary>No stripe needs it, so it may be stopped and removed.</summary>
    Drained,
}

/// <summary>Work in progress. Striping counts bytes, repairs and rewrites count stripes, and the rest pieces.</summary>
/// <param name="Holder">The name of the holder that is drained or verified.</param>
/// <param name="WaitsFor">What is missing for the work to continue; null while it advances.</param>
sealed record StorageWorkView(StorageWorkKind Kind, string? Holder, long Done, long Total, string? WaitsFor);

enum StorageWorkKind
{
    Stripe,
    Repair,
    Drain,
    Rebalance,
    Rewrite,
    Verify,
}

/// <summary>The newest recovery point.</summary>
sealed record LastRecoveryPointView(ulong Number, Instant Time);

/// <summary>The result of auditing all holders.</summary>
/// <param name="Unreadable">Object versions with a block that cannot be read now.</param>
/// <param name="IsTruncated">More versions are unreadable than are listed.</param>
sealed record StorageCheckView(
    StorageStatusView Status, IReadOnlyList<UnreadableObjectView> Unreadable, bool IsTruncated);

/// <summary>An object version that cannot be read.</summary>
/// <param name="Version">Null in a bucket that never kept versions.</param>
sealed record UnreadableObjectView(string Bucket, string Key, string? Version);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, UseStringEnumConverter = true,
    Converters = [typeof(HexConverter), typeof(InstantConverter), typeof(UnitsConverter)])]
[JsonSerializable(typeof(StorageStatusView))]
[JsonSerializable(typeof(StorageCheckView))]
sealed partial class StorageJson : JsonSerializerContext;
