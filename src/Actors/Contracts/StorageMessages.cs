using QuilActors.Protocols.Admin;

namespace QuilActors.Actors;

/// <summary>An operator's request to /user/storage of any member. Unless stated otherwise, the answer is the
/// <see cref="StorageStatusView"/> after the change, or <see cref="StorageRefused"/>. Requests may be repeated.
/// A holder is identified by its name or key.</summary>
abstract record StorageCommand
{
    /// <summary>How long to wait for an answer.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
}

sealed record GetStorageStatus : StorageCommand;

/// <summary>Adds a holder. For a known one it changes the given values and ends a drain.</summary>
/// <param name="Address">A multiaddress with a peer id, or the name of a member or known holder.</param>
/// <param name="Name">Null for a member's own name, or else the first free one of h1, h2 and so on.</param>
/// <param name="SizeBytes">The most to store there; null for what the holder offers.</param>
sealed record AddHolder(string Address, string? Name = null, string? Zone = null, long? SizeBytes = null)
    : StorageCommand;

/// <param name="Code">As typed, such as 4/6.</param>
sealed record SetStorageCode(string Code) : StorageCommand;

/// <summary>Starts a drain, which has finished when the holder is <see cref="HolderCondition.Drained"/>.</summary>
sealed record DrainHolder(string Holder) : StorageCommand;

/// <param name="Force">Remove it although stripes still have pieces there, which are then rebuilt.</param>
sealed record RemoveHolder(string Holder, bool Force = false) : StorageCommand;

/// <summary>Audits every holder now. Answer: <see cref="StorageCheckView"/>.</summary>
/// <param name="ReadsAll">Also start reading every piece, shown as <see cref="StorageWorkKind.Verify"/>.</param>
sealed record CheckStorage(bool ReadsAll = false) : StorageCommand;

/// <summary>Confirms the deletion of the current <see cref="StorageStatusView.UnknownPieces"/>.</summary>
sealed record DropUnknownPieces : StorageCommand;

/// <summary>Joins a market, or changes the budget. Answer: <see cref="PurchaseView"/>.</summary>
/// <param name="Json">The text of the market's file; null for the joined market.</param>
sealed record JoinMarket(string? Json, UInt128 Budget) : StorageCommand
{
    /// <summary>All objects are deleted, although their blocks may still await collection.</summary>
    public bool IsEmpty { get; init; }
}

/// <summary>Answered with the joined market's client and the account's key.</summary>
sealed record GetJoinedMarket : StorageCommand;

/// <summary>Tells the holders and the market of revocations and the current key, without waiting for the steward.
/// Answer: <see cref="KeysAnnounced"/>.</summary>
sealed record AnnounceKeys : StorageCommand;

/// <param name="Problems">Who may still accept a revoked node or an earlier key, with the remedy.</param>
/// <param name="IsMarketPending">The market has the request, but it is not final.</param>
sealed record KeysAnnounced(IReadOnlyList<string> Problems, bool IsMarketPending) : Akka.Event.IDeadLetterSuppression;

/// <param name="Message">Names the value, the rule and the remedy.</param>
sealed record StorageRefused(StorageRefusal Kind, string Message);

enum StorageRefusal
{
    Invalid,
    NotFound,

    /// <summary>The request is valid, but not in the current state.</summary>
    Conflict,

    /// <summary>A majority, the steward or the holder did not answer.</summary>
    Unavailable,
}
