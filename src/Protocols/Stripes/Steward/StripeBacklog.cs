using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The work that stripes need. It is updated one stripe at a time, and a healthy stripe takes no memory, so an
/// idle round costs the same for any amount of data. Entries are hints: each step reads its stripes again.</summary>
sealed class StripeBacklog(StorageTuning tuning, HolderRoster roster)
{
    /// <summary>The holders register disagrees with the piece lists.</summary>
    public WorkQueue Corrections { get; } = new();

    /// <summary>The weakest first.</summary>
    public WorkQueue Repairs { get; } = new();

    /// <summary>A holder may still have a missing piece. In the order of the repairs.</summary>
    public WorkQueue Reclaims { get; } = new();

    public WorkQueue Moves { get; } = new();

    public WorkQueue Surplus { get; } = new();

    /// <summary>By the steady time from which they may be rewritten.</summary>
    public WorkQueue Rewrites { get; } = new();

    /// <summary>Short stripes, by size tier.</summary>
    public IReadOnlyList<WorkQueue> Joins { get; }
        = [.. Enumerable.Range(0, StripePacker.TierMax).Select(static _ => new WorkQueue())];

    public WorkQueue Retirements { get; } = new();

    /// <summary>By the agreed time from which their pieces may be dropped.</summary>
    public WorkQueue Deletions { get; } = new();

    public StripeCensus Census { get; } = new();

    WorkQueue[] Queues
        => field ??= [Corrections, Reclaims, Repairs, Moves, Surplus, Rewrites, Retirements, Deletions, .. Joins];

    public void Retry(int count) => Array.ForEach(Queues, queue => queue.Retry(count));

    /// <summary>Stripes to rewrite together: those that are due, or else the short ones of a full tier.</summary>
    public (WorkQueue Queue, Bytes32[] Ids) NextRewrites(int count, Instant now)
    {
        var due = Rewrites.Peek(count, now.Ticks);
        return due is [] && Joins.FirstOrDefault(tier => tier.Peek(count).Length >= StripePacker.TierFactor) is { } full
            ? (full, full.Peek(count))
            : (Rewrites, due);
    }

    public void Remove(Bytes32 id)
    {
        Array.ForEach(Queues, queue => queue.Set(id, null));
        Census.Remove(id);
    }

    /// <param name="code">The account's current code.</param>
    public void Update(StripeUse use, ErasureCode? code, Instant now)
    {
        var stripe = use.Stripe;
        Remove(stripe.Id);
        var pieces = use.IsMaintained ? new StripeAssessment(stripe, roster) : null;
        if (pieces is not null)
            QueuePieces(pieces);
        if (use.CanRetire)
            Retirements.Set(stripe.Id, 0);
        else if (use.IsExpired)
            QueueDeletion(stripe);
        else if (use.Needed.Count > 0 && code is { } current && pieces is not { Spare: < 0 })
            QueueRewrite(use, current, now);
        var isObsolete = stripe.Retired is not null && !use.IsMaintained;
        Census.Add(use, pieces?.Available.Count ?? 0, code, isObsolete ? [] : [.. roster.All
            .Where(holder => (holder.IsDraining || !holder.IsReachable) && IsInvolved(stripe, holder))
            .Select(static holder => holder.Key)]);
    }

    /// <summary>Whether an expired stripe's vertex may go. It stays for an absent holder, whose piece would otherwise
    /// be unknown when it returns.</summary>
    public bool HasNoPieces(Stripe stripe) => !roster.All.Any(holder
        => holder.IsReachable ? stripe.Roots.Any(holder.Lists) : MayHavePiece(stripe, holder));

    static bool MayHavePiece(Stripe stripe, HolderMonitor absent)
        => !absent.IsLost || stripe.Holders?.Contains(absent.Key) != false || stripe.Roots.Any(absent.Pieces.Contains);

    static bool IsInvolved(Stripe stripe, HolderMonitor holder)
        => stripe.Holders?.Contains(holder.Key) == true || stripe.Roots.Any(holder.Lists);

    void QueuePieces(StripeAssessment pieces)
    {
        var id = pieces.Stripe.Id;
        Corrections.Set(id, pieces.NeedsCorrection ? pieces.Spare : null);
        Reclaims.Set(id, pieces.MayReclaim ? pieces.Spare : null);
        Repairs.Set(id, pieces.ToRebuild.Count > 0 ? pieces.Spare : null);
        Moves.Set(id, pieces.Misplaced.Count > 0 ? pieces.Spare : null);
        Surplus.Set(id, pieces is { Surplus.Count: > 0, Spare: >= 0 } ? 0 : null);
    }

    void QueueDeletion(Stripe stripe)
    {
        // No object was ever read from an unconfirmed stripe, or from one of a recovery point.
        var grace = stripe is { Order: > 0, Holders: not null } ? tuning.DeleteAfter : TimeSpan.Zero;
        if (roster.All.Any(holder => stripe.Roots.Any(holder.Lists)) || HasNoPieces(stripe))
            Deletions.Set(stripe.Id, (stripe.Retired!.Value.At + grace).Ticks);
    }

    void QueueRewrite(StripeUse use, ErasureCode code, Instant now)
    {
        var stripe = use.Stripe;
        // Its writer may still confirm it at any time, so it can only be superseded.
        if (stripe.Holders is null)
            Rewrites.Set(stripe.Id, (now + tuning.StripeAfter).Ticks);
        else if (!stripe.IsLiving || stripe.Code != code || 2 * use.Needed.Sum(block => block.Size) < stripe.Bytes)
            Rewrites.Set(stripe.Id, long.MinValue);
        else if (new StripePacker(code, tuning).TierOf(stripe.Bytes, stripe.Blocks.Count) is > 0 and var tier)
            Joins[tier - 1].Set(stripe.Id, 0);
    }
}
