using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Verifies and lists again the pieces of known stripes that holders have outside their lists or in their
/// trash. This is cheaper than a rebuild, and also saves stripes with too few listed pieces. Each step returns whether
/// there was work.</summary>
sealed class PieceReclaimer(IStewardPorts ports, StripeSurvey survey, TransferBudget budget)
{
    /// <summary>Nothing signed bounds what a holder reports.</summary>
    const int UnlistedMax = 1 << 16;

    readonly HolderCalls _calls = new(ports);
    Dictionary<HolderMonitor, (Bytes32? After, Instant Due)> _scans = [];

    IEnumerable<HolderMonitor> Reachable => survey.Roster.All.Where(static holder => holder.IsReachable);

    /// <summary>Asks for each missing piece where it belongs, and everywhere if its stripe is unreadable.</summary>
    public async Task<bool> ReclaimAsync()
    {
        var queue = survey.Backlog.Reclaims;
        if (!budget.HasBytes || queue.Peek(StripeSurvey.PageStripes) is not { Length: > 0 } ids)
            return false;
        var stripes = await survey.AssessAsync(ids);
        var results = await Task.WhenAll(Reachable.Select(holder
            => _calls.ReclaimAsync(holder, stripes.SelectMany(state => state.ToReclaim(holder)))));
        budget.Spend(results.Sum(static result => result.BytesRead));
        var unreadable = stripes.Where(static state => state.Spare < 0).Select(static one => one.Stripe.Id).ToList();
        unreadable.ForEach(id => queue.Defer(id, new("holders that have its pieces")));
        foreach (var id in ids.Except(unreadable))
            queue.Set(id, null);
        return unreadable.Count < ids.Length || results.Any(static result => result.IsListed);
    }

    /// <summary>Examines a page of each holder's unlisted pieces. Once listed, those that nothing needs are dropped by
    /// the usual rules.</summary>
    public async Task<bool> ScanAsync()
    {
        _scans = Reachable.ToDictionary(static holder => holder, holder => _scans.GetValueOrDefault(holder));
        var due = _scans.Where(scan => budget.HasBytes && ports.Steady >= scan.Value.Due).ToList();
        var pages = await Task.WhenAll(due.Select(scan => _calls.ListUnlistedAsync(scan.Key, scan.Value.After)));
        var hasWorked = false;
        foreach (var ((holder, scan), page) in due.Zip(pages))
        {
            var known = await ClassifyAsync(holder.Pieces, scan.After, page);
            var result = await _calls.ReclaimAsync(holder, known);
            budget.Spend(result.BytesRead);
            holder.Pieces.Leftovers.UnionWith(result.Damaged);
            var pause = result.IsListed ? TimeSpan.Zero : ports.Tuning.PollInterval;
            var done = known.Count == StripeSurvey.PageStripes ? known : page;
            _scans[holder] = (done is [.., var last] ? last.Root : null, ports.Steady + pause);
            hasWorked |= result.IsListed;
        }
        return hasWorked;
    }

    /// <returns>The first pieces that belong to a stripe.</returns>
    async Task<IReadOnlyList<PieceEntry>> ClassifyAsync(
        HolderInventory pieces, Bytes32? after, IReadOnlyList<PieceEntry> page)
    {
        pieces.Unlisted.RemoveWhere(root => !(after?.CompareTo(root) >= 0)
            && (page.Count == 0 || root.CompareTo(page[^1].Root) <= 0));
        var known = new List<PieceEntry>();
        foreach (var some in page.Where(piece => !pieces.Contains(piece.Root)).Chunk(StripeSurvey.PageKeys))
        {
            var found = await ports.QueryAsync(catalog => Array.ConvertAll(some, piece
                => (piece, catalog.StripeOfPiece(piece.Root), catalog.WasRemoved(piece.Root))));
            foreach (var (piece, stripe, wasRemoved) in found)
            {
                if (stripe is not null) known.Add(piece);
                else if (wasRemoved) pieces.Leftovers.Add(piece.Root);
                else if (pieces.Unlisted.Count < UnlistedMax) pieces.Unlisted.Add(piece.Root);
            }
        }
        return [.. known.Take(StripeSurvey.PageStripes)];
    }
}
