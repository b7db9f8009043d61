using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Retires stripes and drops pieces; nothing else in the steward destroys anything. Each step takes candidates
/// that it has already seen, catches up with a majority, decides again, and acts only once a majority has the facts
/// that it decided on. It returns whether there was work.</summary>
sealed class PieceCollector(IStewardPorts ports, StripeSurvey survey)
{
    /// <summary>So that one amendment suffices even for a holder with all their pieces.</summary>
    const int StripesMax = PieceChanges.CountMax / ErasureCode.PiecesMax;

    const string HolderFailed = "holders that accept amendments";

    readonly HolderCalls _calls = new(ports);

    HolderRoster Roster => survey.Roster;

    /// <summary>Old pieces may be the only remaining copy of an unreadable stripe's blocks.</summary>
    bool IsPaused => survey.Backlog.Census.Unreadable.Count > 0 || Roster.IsCutOff || Roster.IsInDoubt;

    /// <summary>An operator gives up the unknown pieces that were found so far.</summary>
    public void ConfirmUnknown()
    {
        foreach (var pieces in Roster.All.Select(static holder => holder.Pieces))
            pieces.Pruned.UnionWith(pieces.Unknown.Concat(pieces.Unlisted));
    }

    public async Task<bool> RetireAsync()
    {
        if (ports.Agreed is not { } now || survey.Backlog.Retirements.Peek(StripesMax) is not { Length: > 0 } ids)
            return false;
        var stripes = await DecideAsync(() => survey.ReadAsync(ids));
        // A recovery point whose pin this read misses takes its snapshot later, and so does not need these stripes.
        await ports.SyncAsync();
        var retirement = new StripeRetirement((await ports.QueryAsync(CatalogSummary.Of)).HighestPin, now);
        await ports.WriteAsync(
            [.. stripes.Where(static use => use.CanRetire)
                .Select(use => StorageAtoms.Retire(use.Stripe.Id, retirement))]);
        return true;
    }

    /// <summary>Drops the pieces of expired stripes, and then removes their vertices.</summary>
    public async Task<bool> DeleteAsync()
    {
        var queue = survey.Backlog.Deletions;
        if (IsPaused || ports.Agreed is not { } now || queue.Peek(StripesMax, now.Ticks) is not { Length: > 0 } ids)
            return false;
        Stripe[] stripes = [.. (await DecideAsync(() => survey.ReadAsync(ids)))
            .Where(static use => use.IsExpired).Select(static use => use.Stripe)];
        await ports.ConfirmDeletedAsync(stripes.SelectMany(static stripe => stripe.Blocks));
        await DropAsync(holder => stripes.SelectMany(static stripe => stripe.Roots).Where(holder.Lists));
        Array.ForEach(ids, id => queue.Defer(id, new(HolderFailed)));
        Bytes32[] empty = [.. stripes.Where(survey.Backlog.HasNoPieces).Select(static stripe => stripe.Id)];
        survey.OnRemoving(empty);
        await ports.WriteAsync([.. empty.Select(StorageAtoms.Remove)]);
        return true;
    }

    /// <summary>Drops second copies. Two stewards may each want to keep the copy that the other drops. Each therefore
    /// first raises the revision at the holder that keeps it, which makes the other's drop fail.</summary>
    public async Task<bool> DropSurplusAsync()
    {
        var queue = survey.Backlog.Surplus;
        if (queue.Peek(StripesMax) is not { Length: > 0 } ids)
            return false;
        var isInDoubt = Roster.IsInDoubt;
        SurplusCopy[] copies = [.. (await DecideAsync(() => survey.AssessAsync(ids))).SelectMany(one => one.Surplus)
            .Where(copy => !isInDoubt || copy.Holder.IsDraining)];
        HolderMonitor[] keepers = [.. copies.Select(static copy => copy.Named).Distinct()];
        var results = await Task.WhenAll(keepers.Select(holder => ConfirmAsync(holder, copies)));
        // The list of a holder that failed may have been read again, so it no longer guards a drop.
        var failed = keepers.Where((_, position) => !results[position]).ToHashSet();
        await DropAsync(holder => copies
            .Where(copy => copy.Holder == holder && !failed.Contains(holder) && !failed.Contains(copy.Named))
            .Select(static copy => copy.Root));
        Array.ForEach(ids, id => queue.Defer(id, new(HolderFailed)));
        return !isInDoubt || copies.Length > 0;
    }

    /// <summary>The absence of a stripe justifies nothing, so this drops only what an operator has given up.</summary>
    public async Task<bool> DropPrunedAsync()
    {
        if (Roster.All.Where(static holder => holder.IsReachable).SelectMany(static holder => holder.Pieces.Pruned)
            .Take(PieceChanges.CountMax).ToArray() is not { Length: > 0 } roots)
            return false;
        var unknown = await DecideAsync(
            () => ports.QueryAsync(catalog => Array.FindAll(roots, root => catalog.StripeOfPiece(root) is null)));
        return await DropAsync(holder => unknown.Distinct().Where(holder.Pieces.Pruned.Contains));
    }

    /// <summary>A piece of an existing stripe is dropped only from a list that lacks it, so no copy stops counting.
    /// </summary>
    public async Task<bool> DropLeftoversAsync()
    {
        if (Roster.All.Where(static holder => holder.IsReachable).SelectMany(static holder => holder.Pieces.Leftovers)
            .Distinct().Take(PieceChanges.CountMax).ToArray() is not { Length: > 0 } roots || IsPaused)
            return false;
        var removed = await DecideAsync(
            () => ports.QueryAsync(catalog => roots.Where(root => catalog.StripeOfPiece(root) is null).ToHashSet()));
        return await DropAsync(holder => roots.Where(root
            => holder.Pieces.Leftovers.Contains(root) && (removed.Contains(root) || !holder.Lists(root))));
    }

    async Task<T> DecideAsync<T>(Func<Task<T>> read)
    {
        await ports.SyncAsync();
        var decision = await read();
        await ports.ReplicateAsync();
        return decision;
    }

    /// <summary>Audits the copies that a holder keeps, and raises the revision of its list.</summary>
    async Task<bool> ConfirmAsync(HolderMonitor holder, SurplusCopy[] copies)
    {
        var known = holder.Pieces.Deal.Manifest;
        var kept = holder.Pieces.EntriesOf(copies.Where(copy => copy.Named == holder).Select(static copy => copy.Root));
        return await _calls.AuditAsync(holder, kept) && kept.All(piece => holder.Serves(piece.Root))
            && holder.Pieces.Deal.Manifest == known && await _calls.CompareAndDropAsync(holder, []);
    }

    /// <returns>Whether any holder dropped a piece.</returns>
    async Task<bool> DropAsync(Func<HolderMonitor, IEnumerable<Bytes32>> rootsAt)
        => (await Task.WhenAll(Roster.All.Select(async holder
            => rootsAt(holder).ToArray() is { Length: > 0 } roots && await _calls.CompareAndDropAsync(holder, roots))))
            .Contains(true);
}
