using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Stripes;

/// <summary>The state of striping, which the backlog does not cover.</summary>
/// <param name="WaitsFor">Null unless the last attempt failed.</param>
/// <param name="PiecesToMove">An estimate of the rebalancing that the unstriped blocks need.</param>
readonly record struct StripingState(Shortfall? WaitsFor, long PiecesToMove);

/// <summary>Describes a steward's knowledge for operators, and tracks the progress of its work.</summary>
sealed class StorageStatusBuilder(HolderRoster roster)
{
    StorageWorkView[] _work = [];

    /// <summary>Combines a member's catalog with a steward's status, which may be older or empty.</summary>
    public static StorageStatusView Merge(CatalogSummary catalog, StorageStatusView steward) => steward with
    {
        Code = catalog.Code?.ToString(),
        Fence = catalog.Fence?.Message,
        Problems = catalog.Fence is { } fence ? WithFence(steward, fence).Problems
            : steward.Fence is null ? steward.Problems : [],
        StripedBytes = catalog.StripedBytes,
        UnstripedBytes = catalog.UnstripedBytes,
        Stripes = steward.Steward is null ? catalog.Stripes : steward.Stripes,
        Holders = [.. catalog.Holders.OrderBy(static record => record.Name.Length)
            .Select(record => Merge(record, steward.Holders.FirstOrDefault(view => view.Key == record.Key)))],
        RecoveryPoint = catalog.Pins.LastOrDefault(static pin => pin.Completed is not null) is { } newest
            ? new LastRecoveryPointView(newest.Number, newest.Completed!.Value)
            : null,
    };

    /// <summary>Leaves the fence and the rent as the only problems. Superseded members do not read the market.
    /// </summary>
    public static StorageStatusView WithFence(StorageStatusView status, AccountFence fence)
    {
        var market = fence.IsSuperseded ? null : status.Market;
        return status with { Market = market, Problems = [fence.Message, .. market?.Problems ?? []] };
    }

    public StorageStatusView Build(string name, CatalogSummary catalog, StripeBacklog backlog, StripingState striping)
    {
        var (census, capacity) = (backlog.Census, catalog.Code is { } code ? roster.Capacity(code) : default);
        _work = [.. Remaining(catalog, backlog, striping).Where(static work => work.Total > 0).Select(WithProgress)];
        var status = Merge(catalog, new StorageStatusView
        {
            Steward = name,
            CapacityBytes = capacity.Total,
            FreeBytes = capacity.Free,
            RetiredBytes = census.RetiredBytes,
            Stripes = census.InUse(catalog),
            DegradedStripes = census.Degraded,
            UnreadableStripes = census.Unreadable.Count,
            Weakest = census.Weakest(catalog),
            UnknownPieces = roster.UnknownPieces,
            Holders = [.. roster.All.Select(holder => ViewOf(holder, census.DependentsOf(holder.Key), catalog))],
            Work = _work,
        });
        Shortfall?[] waits
            = [backlog.Repairs.WaitsFor, backlog.Moves.WaitsFor, backlog.Rewrites.WaitsFor, striping.WaitsFor];
        return status.Fence is null
            ? status with { Problems = [.. Problems(status, waits)] } : status with { Work = [] };
    }

    static StorageHolderView Merge(HolderRecord record, StorageHolderView? view)
    {
        var isDraining = record.State == HolderState.Draining;
        var isCurrent = view is not null
            && isDraining == (view.State is HolderCondition.Draining or HolderCondition.Drained);
        return new StorageHolderView(record.Name, record.Key, record.Addresses, record.Zone,
            isCurrent ? view!.State : isDraining ? HolderCondition.Draining : HolderCondition.Unknown, view?.Reason,
            view?.SizeBytes ?? record.SizeBytes ?? 0, view?.UsedBytes ?? 0, view?.Pieces ?? 0,
            view?.DamagedPieces ?? 0);
    }

    StorageHolderView ViewOf(HolderMonitor holder, long dependents, CatalogSummary catalog)
    {
        var (record, (state, reason)) = (holder.Record, holder.Describe());
        if (holder.IsDraining)
            (state, reason) = (dependents > 0 ? HolderCondition.Draining : HolderCondition.Drained, holder.Failure);
        if (dependents == 0 && roster.PhraseNeeds(holder, catalog))
            (state, reason) = (HolderCondition.Draining, "the phrase still needs it; see `quil account status`");
        return new StorageHolderView(record.Name, record.Key, record.Addresses, record.Zone, state, reason, holder.Size,
            holder.Pieces.Bytes, holder.IsReachable ? holder.Pieces.Deal.Pieces.Count : dependents,
            holder.Pieces.DamagedCount);
    }

    IEnumerable<StorageWorkView> Remaining(CatalogSummary catalog, StripeBacklog backlog, StripingState striping)
    {
        yield return new(StorageWorkKind.Repair, null, 0, backlog.Repairs.Count, backlog.Repairs.WaitsFor?.Text);
        var draining = 0L;
        foreach (var holder in roster.All)
        {
            var left = holder.IsDraining ? backlog.Census.DependentsOf(holder.Key) : 0;
            draining += left;
            yield return new(StorageWorkKind.Drain, holder.Record.Name, 0, left, backlog.Moves.WaitsFor?.Text
                ?? backlog.Repairs.WaitsFor?.Text
                ?? (backlog.Census.Unreadable.Count > 0 ? "the absent holders" : null));
            if (holder.IsReachable)
                yield return new(StorageWorkKind.Verify, holder.Record.Name, 0, holder.Pieces.UnverifiedCount, null);
        }
        if (catalog.Code is not null)
            yield return new(StorageWorkKind.Stripe, null, 0, catalog.UnstripedBytes, striping.WaitsFor?.Text);
        yield return new(StorageWorkKind.Rebalance, null, 0,
            Math.Max(0, backlog.Moves.Count - draining) + striping.PiecesToMove, backlog.Moves.WaitsFor?.Text);
        yield return new(StorageWorkKind.Rewrite, null, 0, backlog.Rewrites.Count, backlog.Rewrites.WaitsFor?.Text);
    }

    /// <summary>Counts as done whatever the remainder has shrunk by since the work began.</summary>
    StorageWorkView WithProgress(StorageWorkView left)
    {
        var total = Array.Find(_work, old => (old.Kind, old.Holder) == (left.Kind, left.Holder)) is { } before
            ? Math.Max(before.Total, before.Done + left.Total)
            : left.Total;
        return left with { Done = total - left.Total, Total = total };
    }

    IEnumerable<string> Problems(StorageStatusView status, Shortfall?[] waits)
    {
        if (status.UnreadableStripes > 0)
        {
            yield return $"{status.UnreadableStripes} of {status.Stripes} stripes cannot be read, so no space is "
                + "freed; bring their holders back, or if those are gone for good, delete the objects that "
                + "`quil storage check` lists";
        }
        if (roster.IsCutOff)
            yield return $"{status.Steward} reaches too few holders; check them, and its own network";
        if (roster.Phrase?.Problem is { } phrase)
            yield return phrase;
        var hint = status.RetiredBytes > status.FreeBytes
            ? "; the space of deleted and rewritten data returns after quil.storage.delete-after"
            : "";
        foreach (var work in status.Work.Where(static work => work.WaitsFor is not null))
            yield return $"{TitleOf(work)} needs {work.WaitsFor}{RemedyFor(work, waits)}{hint}";
        foreach (var holder in status.Holders)
        {
            // The steward replaces rented holders itself.
            if (roster.Find(holder.Key) is not { Record.IsRented: true } && RemedyFor(holder) is { } remedy)
                yield return $"holder {holder.Name} is {$"{holder.State}".ToLowerInvariant()}; {remedy}";
        }
        var hasRented = roster.Unheard.Any(static holder => holder.Record.IsRented);
        if (roster.MayHideNewerState && (hasRented || !roster.IsCutOff))
        {
            yield return $"no space is freed, because {string.Join(", ", roster.Unheard.Select(h => h.Record.Name))} "
                + "may have newer data than the members; " + (hasRented
                    ? "no deal is ended either; if they are gone for good, run `quil storage drain NAME` for each"
                    : "start them, or give them up with `quil storage drain`");
        }
        if (status.UnknownPieces > roster.All.Sum(static holder => holder.Pieces.Pruned.Count))
        {
            yield return $"{status.UnknownPieces} pieces belong to no known stripe" + (roster.IsInDoubt
                ? ", so the members' data may be an old copy and no space is freed; recover newer data with `quil "
                    + "account restore`, or if there is none, run `quil storage prune`"
                : ", as after a restore of the account or of a holder; `quil storage prune` frees their space");
        }
    }

    static string TitleOf(StorageWorkView work) => work.Kind switch
    {
        StorageWorkKind.Stripe => "striping",
        StorageWorkKind.Drain => $"draining {work.Holder}",
        StorageWorkKind.Rebalance => "rebalancing",
        StorageWorkKind.Rewrite => "rewriting",
        _ => "repair",
    };

    string RemedyFor(StorageWorkView work, Shortfall?[] waits)
        => !roster.All.Any(static holder => holder.Record.IsRented)
            && waits.Contains(new Shortfall(work.WaitsFor!, IsOfSpace: true))
            ? "; add holders with `quil storage add`" : "";

    static string? RemedyFor(StorageHolderView holder) => holder.State switch
    {
        HolderCondition.Lost when holder.Pieces == 0 => $"start it, or run `quil storage rm {holder.Name}`",
        HolderCondition.Silent or HolderCondition.Lost => $"start it, or run `quil storage drain {holder.Name}`",
        HolderCondition.Faulty => $"check its disk, or run `quil storage drain {holder.Name}`",
        HolderCondition.Slow => $"check its load and network, or run `quil storage drain {holder.Name}`",
        _ => null,
    };
}
