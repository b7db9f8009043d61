using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Carries out what the steward's <see cref="VoucherBook"/> decides: it records a total, signs it, and
/// delivers the voucher. Payments to one holder take turns, and do not delay those to others. Thread-safe.</summary>
sealed class VoucherPayer(IStewardPorts ports, Func<AccountKeys> keys)
{
    readonly Lock _gate = new();
    readonly Dictionary<Bytes32, Task> _turns = [];

    // For each holder, the deal in which it has shown its highest voucher.
    readonly Dictionary<Bytes32, ulong> _shown = [];
    volatile VoucherBook? _book;

    /// <summary>Takes the account's newest position. Nothing is paid before the first call.</summary>
    public async Task<VoucherPlan> PlanAsync(MarketFile market, MarketPosition position, UInt128 budget)
    {
        var isUsed = position.Deals.Any(static deal => deal.Vouchers != default);
        var records = isUsed ? await ports.QueryAsync(static catalog => catalog.Vouchers) : [];
        lock (_gate)
        {
            if (_book is null || _book.Market != market.Filter)
                _book = new VoucherBook(market.Filter, market.Terms, position);
            _book.Observe(position);
            _book.Load(budget, records);
            return _book.Plan();
        }
    }

    /// <summary>Starts to pay for the counted reads. It repeats unredeemed vouchers, which a holder may have lost, or
    /// whose key may have been replaced.</summary>
    public void Settle(IEnumerable<Bytes32> holders)
    {
        if (_book is not { } book)
            return;
        foreach (var holder in Locked(() => holders.Where(book.IsUnsettled).Except(_turns.Keys).ToList()))
            Background.Run(() => PayInTurnAsync(book, holder, null));
    }

    public async Task<WorkPayment> ServeAsync(PaymentRequest request)
    {
        if (_book is not { } book)
            return WorkPayment.Unavailable;
        Settle(Locked(() => request.Reads.Where(book.Count).Select(static read => read.Holder).ToList()));
        if (request.Work is not { } work)
            return new WorkPayment(PaymentState.Paid);
        var held = await PayInTurnAsync(book, work.Holder, work);
        lock (_gate)
        {
            book.Expect(work);
            return book.Answer(work, held);
        }
    }

    /// <returns>The total that the holder has confirmed; null if a step failed.</returns>
    async Task<VoucherTotal?> PayInTurnAsync(VoucherBook book, Bytes32 holder, PayForWork? work)
    {
        var turn = new TaskCompletionSource();
        Task earlier;
        lock (_gate)
            (earlier, _turns[holder]) = (_turns.GetValueOrDefault(holder, Task.CompletedTask), turn.Task);
        try
        {
            await earlier.WaitAsync(Background.Stopping);
            return await PayAsync(book, holder, work);
        }
        catch (StorageUnavailableException)
        {
            return null;
        }
        finally
        {
            lock (_gate)
            {
                if (_turns.GetValueOrDefault(holder) == turn.Task)
                    _turns.Remove(holder);
            }
            turn.SetResult();
        }
    }

    async Task<VoucherTotal?> PayAsync(VoucherBook book, Bytes32 holder, PayForWork? work)
    {
        if (await LoadAsync(book, holder) is not { } payee)
            return null;
        // After a restore, only the holder knows the total from which to continue.
        if (!payee.HasShown && await ExchangeAsync(book, payee, null) is null)
            return null;
        if (Locked(() => book.Raise(payee.Deal, work)) is not { } record)
            return null;
        if (record.Total == payee.Deal.Vouchers.Redeemed)
            return record.Total;
        await (record == payee.Recorded ? ports.ReplicateAsync() : ports.WriteAsync(StorageAtoms.SetVoucher(record)));
        var voucher = Voucher.Issue(book.Market, payee.Deal, record.Total, payee.Signer.PublicKey, payee.Signer.Sign);
        return await ExchangeAsync(book, payee, voucher);
    }

    /// <summary>Brings the book up to date with the catalog.</summary>
    /// <returns>Null if these members may not pay the holder now.</returns>
    async Task<Payee?> LoadAsync(VoucherBook book, Bytes32 key)
    {
        var (catalog, records) = await ports.QueryAsync(static known => (CatalogSummary.Of(known), known.Vouchers));
        if (catalog is not { Fence: null, Market: { } choice }
            || catalog.Holders.FirstOrDefault(one => one.Key == key) is not { } holder)
            return null;
        var recorded = records.FirstOrDefault(one => one.Market == book.Market && one.Holder == key);
        lock (_gate)
        {
            book.Load(choice.Budget, records);
            return book.DealWith(key) is { } deal && keys().SignerAt(book.Position.Escrow) is { } signer
                ? new Payee(holder, deal, signer, recorded, _shown.GetValueOrDefault(key) == deal.OpenedAt) : null;
        }
    }

    /// <summary>Delivers any voucher, and adopts the highest one that the holder shows.</summary>
    async Task<VoucherTotal?> ExchangeAsync(VoucherBook book, Payee payee, Voucher? voucher)
    {
        if (await ports.Holders.PayAsync(payee.Holder, voucher) is not { Value: { } answer })
            return null;
        // A thief may have a replaced key, so its vouchers count only once the chain has paid them.
        var total = answer.Decode(Voucher.Read) is { } shown && shown.IsFor(payee.Deal)
            && shown.Signer == payee.Signer.PublicKey && shown.IsSigned(book.Market, payee.Signer.Signatures)
            ? shown.Total : default;
        lock (_gate)
        {
            _shown[payee.Holder.Key] = payee.Deal.OpenedAt;
            book.Adopt(payee.Deal, total);
        }
        return total;
    }

    T Locked<T>(Func<T> read)
    {
        lock (_gate)
            return read();
    }

    sealed record Payee(HolderRecord Holder, ChainDeal Deal, AccountKey Signer, VoucherRecord? Recorded, bool HasShown);
}
