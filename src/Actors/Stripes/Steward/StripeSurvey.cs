using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Keeps a steward's backlog current with the catalog and the piece lists. It looks only at stripes that
/// changed, and at all of them only after the code or the availability of a holder has changed.</summary>
sealed class StripeSurvey(IStewardPorts ports, HolderRoster roster, HolderAuditor auditor)
{
    /// <summary>Bounds each query, since reads of objects wait for the catalog too.</summary>
    public const int PageStripes = 32;

    public const int PageKeys = 1_024;

    readonly SortedSet<Bytes32> _changed = [];
    readonly HashSet<Bytes32> _removed = [];
    Instant _retry = ports.Steady;
    bool _isCurrent;

    public HolderRoster Roster => roster;

    public CatalogSummary Catalog { get; private set; } = CatalogSummary.Empty;

    public StripeBacklog Backlog { get; private set; } = new(ports.Tuning, roster);

    public async Task RunAsync(bool auditsAll)
    {
        await ports.SyncAsync();
        (var before, Catalog) = (Catalog, await ports.QueryAsync(CatalogSummary.Of));
        // An interrupted run has consumed changes without handling them.
        (var isIncremental, _isCurrent) = (_isCurrent && Catalog.Identity == before.Identity, false);
        roster.Update(Catalog, ports.Steady);
        while (await ports.QueryAsync(static catalog => catalog.TakeChanged(PageKeys)) is { Count: > 0 } ids)
        {
            _changed.UnionWith(ids);
            if (ids.Count < PageKeys)
                break;
        }
        if (!isIncremental)
            TouchAllPieces();
        await auditor.PollAsync(_changed.Count > 0 || !Catalog.Holders.SequenceEqual(before.Holders), auditsAll);
        if (roster.TakeAvailabilityChange() || !isIncremental || Catalog.Code != before.Code)
            await ResetAsync();
        else if (Catalog.LowestPin != before.LowestPin || Catalog.LowestBase != before.LowestBase)
            _changed.UnionWith(Backlog.Census.Unused);
        foreach (var holder in roster.All)
            await ResolvePiecesAsync(holder.Pieces);
        await AssessAsync();
        RetryDeferred();
        _isCurrent = true;
    }

    public async Task<StripeUse[]> ReadAsync(IEnumerable<Bytes32> ids)
    {
        var found = new List<StripeUse>();
        foreach (var page in ids.Chunk(PageStripes))
            found.AddRange(await ports.QueryAsync(catalog => StripeUse.Read(catalog, page)));
        return [.. found];
    }

    /// <summary>The current state of those stripes that are still maintained.</summary>
    public async Task<StripeAssessment[]> AssessAsync(IEnumerable<Bytes32> ids) => [.. (await ReadAsync(ids))
        .Where(static use => use.IsMaintained).Select(use => new StripeAssessment(use.Stripe, roster))];

    /// <summary>This steward removes these stripes, and knows that they have no pieces left.</summary>
    public void OnRemoving(IEnumerable<Bytes32> ids) => _removed.UnionWith(ids);

    void TouchAllPieces()
    {
        foreach (var holder in roster.All)
            holder.Pieces.TouchAll();
    }

    async Task ResetAsync()
    {
        Backlog = new StripeBacklog(ports.Tuning, roster);
        Bytes32? after = null;
        while (await ports.QueryAsync(catalog
            => catalog.Stripes(after).Take(PageKeys).Select(static stripe => stripe.Id).ToArray()) is [_, ..] page)
        {
            _changed.UnionWith(page);
            after = page[^1];
        }
    }

    async Task ResolvePiecesAsync(HolderInventory pieces)
    {
        foreach (var roots in pieces.TakeChanged().Chunk(PageKeys))
        {
            var stripes = await ports.QueryAsync(catalog
                => Array.ConvertAll(roots, root => (catalog.StripeOfPiece(root), catalog.WasRemoved(root))));
            foreach (var (root, (stripe, wasRemoved)) in roots.Zip(stripes))
            {
                if (stripe is { } id)
                    _changed.Add(id);
                else if (pieces.Contains(root))
                    (wasRemoved ? pieces.Leftovers : pieces.Unknown).Add(root);
            }
        }
    }

    async Task AssessAsync()
    {
        var mayLeavePieces = false;
        foreach (var page in _changed.Chunk(PageStripes))
        {
            var found = await ReadAsync(page);
            foreach (var use in found)
            {
                Backlog.Update(use, Catalog.Code, ports.Steady);
                foreach (var holder in roster.All)
                    holder.Pieces.OnExplained(use.Stripe.Roots);
            }
            foreach (var id in page.Except(found.Select(static use => use.Stripe.Id)))
            {
                Backlog.Remove(id);
                mayLeavePieces |= !_removed.Contains(id);
            }
        }
        _changed.Clear();
        _removed.Clear();
        if (mayLeavePieces)
            TouchAllPieces();
    }

    void RetryDeferred()
    {
        if (roster.TakeRoomChange())
            Backlog.Retry(int.MaxValue);
        else if (ports.Steady >= _retry)
        {
            Backlog.Retry(PageStripes);
            _retry = ports.Steady + ports.Tuning.PollInterval;
        }
    }
}
