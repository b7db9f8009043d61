using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>An immutable copy of what a steward knows of a holder.</summary>
/// <param name="UsedBytes">Null if it has not answered this steward yet.</param>
/// <param name="OfferedBytes">What it says that it can store for the account.</param>
sealed record HolderUse(HolderRecord Record, HolderCondition Condition, long? UsedBytes, long OfferedBytes)
{
    /// <summary>It has lost or altered many pieces, or is being drained.</summary>
    public bool IsLeaving { get; init; }

    public bool RefusesPieces { get; init; }

    /// <summary>It is draining or unreachable, and no known stripe relies on it.</summary>
    public bool IsDispensable { get; init; }

    public bool Answers => Condition is not (HolderCondition.Silent or HolderCondition.Lost);
}

/// <summary>The result of a steward's survey, from which deals are planned while the steward continues.</summary>
sealed record StorageDemand(CatalogSummary Catalog, IReadOnlyList<HolderUse> Holders)
{
    /// <summary>Striping, a repair or a move waits for room.</summary>
    public bool LacksRoom { get; init; }

    public static StorageDemand Of(CatalogSummary catalog, HolderRoster roster, StripeBacklog backlog, bool isFull)
    {
        var isCertain = backlog.Census.Unreadable.Count == 0 && !roster.IsInDoubt;
        // Then no stripe names a draining holder, even if that refuses to drop its copies.
        var isMoved = backlog.Moves.Count + backlog.Repairs.Count + backlog.Corrections.Count == 0;
        var lacksRoom = isFull || (backlog.Repairs.WaitsFor ?? backlog.Moves.WaitsFor) is not null;
        var givesUp = StorageChangeRules.GivesUpHolders(catalog) && backlog.Census.InUse(catalog) == 0;
        return new StorageDemand(catalog, [.. roster.All.Select(UseOf)]) { LacksRoom = lacksRoom };

        HolderUse UseOf(HolderMonitor holder)
        {
            long? used = holder.Pieces.IsKnown ? holder.Pieces.Bytes : null;
            return new HolderUse(holder.Record, holder.Describe().Condition, used, holder.Offered)
            {
                IsLeaving = holder.IsLeaving,
                RefusesPieces = holder.RefusesPieces,
                IsDispensable = isCertain && !holder.Pieces.HasUnexplained && (holder.IsDraining || !holder.IsReachable)
                    && ((givesUp && holder.IsDraining) || (!roster.PhraseNeeds(holder, catalog)
                        && (backlog.Census.DependentsOf(holder.Key) == 0 || (holder.IsDraining && isMoved)))),
            };
        }
    }
}

/// <summary>How far a steward may fill a rented holder.</summary>
/// <param name="NewDataBytes">Beyond this it gets only repairs, moves and recovery points.</param>
readonly record struct HolderQuota(long Bytes, long NewDataBytes)
{
    /// <summary>One part in this many of the money is kept from new data.</summary>
    public const int RepairShare = 5;
}

/// <summary>The answer to a <see cref="StorageDemand"/>.</summary>
/// <param name="View">Null unless the account has joined a market.</param>
sealed record StorageSupply(PurchaseView? View, IReadOnlyDictionary<Bytes32, HolderQuota> Quotas)
{
    /// <summary>The market has a request of a higher account epoch.</summary>
    public bool IsSuperseded { get; init; }

    public static StorageSupply None { get; } = new(null, new Dictionary<Bytes32, HolderQuota>());
}
