using QuilActors.Protocols.Admin;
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
    readonly Rebalancer _rebalancer;
    readonly PieceCollector _collector;
    readonly StorageStatusBuilder _status;
    readonly DealSchedule _deals;

    public Steward(IStewardPorts ports, DealRound? deals = null)
    {
        _ports = ports;
        _roster = new HolderRoster(ports.Tuning);
        _budget = new TransferBudget(ports.Tuning, ports.Steady);
        _auditor = new HolderAuditor(ports, _roster, _budget);
        _survey = new StripeSurvey(ports, _roster, _auditor);
        _striper = new BlockStriper(ports, _survey, _budget);
        _mover = new PieceMover(ports, _survey, _budget);
        _rebalancer = new Rebalancer(ports, _survey, _mover, _budget);
        _collector = new PieceCollector(ports, _survey);
        _status = new StorageStatusBuilder(_roster);
        _deals = new DealSchedule(ports, _roster, deals);
    }

    public bool IsCutOff => _roster.IsCutOff;

    public bool IsSuperseded => _roster.IsSuperseded;

    public StripeCensus Census => _survey.Backlog.Census;

    /// <summary>Looks at the catalog and the holders, and changes neither.</summary>
    public async Task<StorageStatusView> SurveyAsync(StewardOrders orders = StewardOrders.None)
    {
        if (orders.HasFlag(StewardOrders.DropUnknown))
            _collector.ConfirmUnknown();
        await _survey.RunAsync(orders.HasFlag(StewardOrders.Audit));
        foreach (var holder in orders.HasFlag(StewardOrders.VerifyAll) ? _roster.All : [])
            holder.Pieces.VerifyAll();
        var moves = _striper.Shortage is not null && _survey.Catalog.Code is { } code
            ? _rebalancer.PiecesToMove(code) : 0;
        return await _deals.ApplyAsync(() => _status.Build(
            _ports.Name, _survey.Catalog, _survey.Backlog,
            new StripingState(moves > 0 ? null : _striper.WaitsFor, moves)));
    }

    /// <summary>Acts on the preceding survey. Earlier steps have priority for the transfer budget.</summary>
    /// <returns>The pause until the next round.</returns>
    public async Task<TimeSpan> WorkAsync()
    {
        var interval = _ports.Tuning.RoundInterval;
        _deals.StartIfDue(_survey, isFull: _striper.Shortage is not null, _collector.IsPruned);
        if (_survey.Catalog.Code is not { } code)
            return !IsSuperseded && await _collector.DropUnknownAsync() ? TimeSpan.Zero : interval;
        _budget.Refill(_ports.Steady);
        Func<Task<bool>>[] steps =
        [
            _mover.CorrectAsync, _mover.RepairAsync,
            _collector.DropSurplusAsync, _collector.RetireAsync, _collector.DeleteAsync, _collector.DropUnknownAsync,
            async () => await _striper.StripeAsync(code)
                || (_striper.Shortage is not null && await _rebalancer.RunAsync(code)),
            _mover.MoveAsync, _auditor.VerifyAsync, () => _striper.RewriteAsync(code),
        ];
        var hasWorked = false;
        foreach (var step in steps.TakeWhile(_ => !IsSuperseded))
            hasWorked |= await step();
        return hasWorked ? TimeSpan.Zero : _budget.HasBytes || _budget.Wait > interval ? interval : _budget.Wait;
    }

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

    /// <inheritdoc cref="BlockStriper.StripeDataAsync"/>
    public async Task<IReadOnlyList<Stripe>> StripeDataAsync(IEnumerable<ReadOnlyMemory<byte>> blocks)
        => await _striper.StripeDataAsync(await PrepareAsync(), blocks);

    async Task<ErasureCode> PrepareAsync()
    {
        await _survey.RunAsync(auditsAll: false);
        return IsSuperseded ? throw new StorageUnavailableException(StorageStatusBuilder.Superseded)
            : _survey.Catalog.Code ?? throw new StorageUnavailableException("no code is set; run `quil storage code`");
    }
}
