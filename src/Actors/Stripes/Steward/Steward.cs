using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Stripes, audits, repairs and deletes, in rounds of one survey and one bounded batch of each kind of work.
/// It stores nothing of its own, may stop at any point, and is safe beside other stewards (docs/internals/stripes.md).
/// Only one method may run at a time.</summary>
sealed class Steward
{
    readonly IStewardPorts _ports;
    readonly HolderRoster _roster;
    readonly TransferBudget _budget;
    readonly HolderAuditor _auditor;
    readonly StripeSurvey _survey;
    readonly BlockStriper _striper;
    readonly PieceMover _mover;
    readonly PieceReclaimer _reclaimer;
    readonly Rebalancer _rebalancer;
    readonly PieceCollector _collector;
    readonly StorageStatusBuilder _status;
    readonly DealSchedule _deals;
    readonly FenceGuard _guard;

    public Steward(IStewardPorts ports, DealRound? deals = null)
    {
        _ports = ports;
        _roster = new HolderRoster(ports.Tuning);
        _budget = new TransferBudget(ports.Tuning, ports.Steady);
        _auditor = new HolderAuditor(ports, _roster, _budget);
        _survey = new StripeSurvey(ports, _roster, _auditor);
        _striper = new BlockStriper(ports, _survey, _budget);
        _mover = new PieceMover(ports, _survey, _budget);
        _reclaimer = new PieceReclaimer(ports, _survey, _budget);
        _rebalancer = new Rebalancer(ports, _survey, _mover, _budget);
        _collector = new PieceCollector(ports, _survey);
        _status = new StorageStatusBuilder(_roster);
        _deals = new DealSchedule(ports, _roster, deals);
        _guard = new FenceGuard(ports, _survey, _deals);
    }

    public bool IsCutOff => _roster.IsCutOff;

    public bool IsFenced => _guard.Fence is not null;

    public StripeCensus Census => _survey.Backlog.Census;

    public IReadOnlyList<(HolderRecord Record, bool IsReachable)> Holders
        => [.. _roster.All.Select(static holder => (holder.Record, holder.IsReachable))];

    /// <summary>Looks at the catalog and the holders, and changes nothing but the fence.</summary>
    public async Task<StorageStatusView> SurveyAsync(StewardOrders orders = StewardOrders.None)
    {
        if (orders.HasFlag(StewardOrders.DropUnknown) && !IsFenced)
            _collector.ConfirmUnknown();
        _striper.IsUrgent = orders.HasFlag(StewardOrders.Flush);
        await LookAsync(orders.HasFlag(StewardOrders.Audit));
        // Without a code, nobody checks the phrase again.
        if (_survey.Catalog.Code is null && _roster.Phrase?.Problem is not null)
            _roster.Phrase = RecoveryReadiness.Unchecked;
        foreach (var holder in orders.HasFlag(StewardOrders.VerifyAll) ? _roster.All : [])
            holder.Pieces.VerifyAll();
        var moves = _striper.Shortage is not null && _survey.Catalog.Code is { } code
            ? _rebalancer.PiecesToMove(code) : 0;
        var status = await _deals.ApplyAsync(() => _status.Build(
            _ports.Name, _survey.Catalog with { Fence = _guard.Fence }, _survey.Backlog,
            new StripingState(moves > 0 ? null : _striper.WaitsFor, moves)));
        return _guard.Fence is { } fence ? StorageStatusBuilder.WithFence(status, fence) : status;
    }

    /// <summary>Acts on the preceding survey. Earlier steps have priority for the transfer budget.</summary>
    /// <returns>The pause until the next round.</returns>
    public async Task<TimeSpan> WorkAsync()
    {
        var interval = _ports.Tuning.RoundInterval;
        _deals.StartIfDue(_survey, _guard.Fence, isFull: _striper.Shortage is not null);
        if (IsFenced)
            return interval;
        if (_survey.Catalog.Code is not { } code)
        {
            // An account that has left its market still has the records of unused stripes.
            return await _collector.RetireAsync() || await _collector.DeleteAsync()
                || await _collector.DropPrunedAsync() ? TimeSpan.Zero : interval;
        }
        _budget.Refill(_ports.Steady);
        Func<Task<bool>>[] steps =
        [
            _mover.CorrectAsync, _reclaimer.ReclaimAsync, _mover.RepairAsync,
            _collector.DropSurplusAsync, _collector.RetireAsync, _collector.DeleteAsync, _collector.DropPrunedAsync,
            async () => await _striper.StripeAsync(code)
                || (_striper.Shortage is not null && await _rebalancer.RunAsync(code)),
            _mover.MoveAsync, _auditor.VerifyAsync, () => _striper.RewriteAsync(code),
            _reclaimer.ScanAsync, _collector.DropLeftoversAsync,
            () => new HolderCalls(_ports).RenewSignaturesAsync(_roster.All),
        ];
        var hasWorked = false;
        foreach (var step in steps.TakeWhile(_ => !IsFenced))
            hasWorked |= await step();
        return hasWorked ? TimeSpan.Zero : _budget.HasBytes || _budget.Wait > interval ? interval : _budget.Wait;
    }

    public void OnPhraseChecked(RecoveryReadiness phrase) => _roster.Phrase = phrase;

    public void OnFailedRead(SuspectPiece piece) => _roster.Find(piece.Holder)?.OnFailedRead(piece.Root, piece.Lapse);

    /// <summary>Stripes one batch of the blocks written up to a time.</summary>
    /// <returns>Null if it should be called again; otherwise the bytes that could not be striped.</returns>
    public async Task<long?> FlushAsync(Instant until)
    {
        if (await _striper.StripeAsync(await PrepareAsync(), until))
            return null;
        return await _ports.QueryAsync(catalog
            => catalog.Unstriped().TakeWhile(block => block.Written <= until).Sum(static block => block.Blob.Size));
    }

    /// <inheritdoc cref="BlockStriper.StripeNarrowlyAsync"/>
    public async Task<IReadOnlyList<Stripe>> StripeNarrowlyAsync(IEnumerable<BlobRef> blocks)
        => await _striper.StripeNarrowlyAsync(await PrepareAsync(), blocks);

    /// <inheritdoc cref="BlockStriper.StripeDataAsync"/>
    public async Task<IReadOnlyList<Stripe>> StripeDataAsync(IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        var code = await PrepareAsync();
        return _roster.Unheard.Count() < RecoveryHeader.QuorumOf(code, _roster.All.Count)
            ? await _striper.StripeDataAsync(code, blocks)
            : throw new StorageUnavailableException("the holders that do not answer may have a newer recovery point; "
                + "start them, or give them up with `quil storage drain`");
    }

    /// <inheritdoc cref="FenceGuard.LiftAsync"/>
    public async Task LiftFenceAsync()
    {
        await LookAsync(auditsAll: true);
        await _guard.LiftAsync();
        await LookAsync(auditsAll: false);
    }

    async Task LookAsync(bool auditsAll)
    {
        await _survey.RunAsync(auditsAll);
        await _guard.CheckAsync();
    }

    async Task<ErasureCode> PrepareAsync()
    {
        await LookAsync(auditsAll: false);
        return _guard.Fence is { } fence ? throw new StorageUnavailableException(fence.Message)
            : _survey.Catalog.Code ?? throw new StorageUnavailableException("no code is set; run `quil storage code`");
    }
}
