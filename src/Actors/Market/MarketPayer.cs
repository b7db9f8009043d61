using QuilActors.Actors.Ledger;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Market;

/// <summary>The key with which somebody owns money on a market.</summary>
/// <param name="Sign">Signs with the key that the escrow names; gives null if the wallet lacks it.</param>
/// <param name="KeepUnits">The escrow balance that is never withdrawn.</param>
sealed record MarketWallet(
    IMarketClient Client, Bytes32 Key, Func<Request, Escrow, Request?> Sign, UInt128 KeepUnits = default)
{
    public Bytes32 Address => ChainHashes.AddressOf(Key);

    public Funds FundsOf(CoinStatement coins) => coins.ToFunds(Client.Genesis.Profile, KeepUnits);
}

/// <summary>A wallet's money at a final frame, and its book after that frame.</summary>
sealed record WalletState(CoinStatement Coins, OrderBook Book);

/// <summary>Drives an <see cref="OrderBook"/> as a light client of a market. A round reads the market, changes the
/// stored book in one step, and only then sends. So it may be cut off anywhere, and several payers may share a store.
/// Thread-safe.</summary>
sealed class MarketPayer(IOrderStore store, Func<Instant> now)
{
    /// <summary>A little longer than a request needs to become final.</summary>
    const ulong ResendFrames = 32;

    static readonly TimeSpan Lease = TimeSpan.FromSeconds(30);

    readonly Lock _gate = new();
    readonly ResendTimer _resends = new(ResendFrames);
    readonly HashSet<long> _attended = [];
    volatile bool _isRecovered;

    /// <summary>For a command: its orders are signed only while it runs, and not by a later command.</summary>
    public bool IsAttended { get; init; }

    /// <summary>For a holder, which has no level of its own: the market's decides the format of the book.</summary>
    bool FollowsMarketLevel => store is not OrderStore;

    /// <summary>Called when the book has work for further rounds.</summary>
    public Action? OnBusy { get; set; }

    public Task<MarketResult<OrderBook>> ReadAsync() => UpdateAsync(static _ => { });

    public async Task<MarketResult<PaymentQuote>> QuoteAsync(MarketWallet wallet, OrderGoal goal)
    {
        var (book, coins) = (await ReadAsync(), await wallet.Client.CoinsAsync(wallet.Address));
        if (!book.IsOk || !coins.IsOk)
            return book.Failure ?? coins.Failure!;
        var funds = wallet.FundsOf(coins.Value);
        return book.Value.Quote(goal, funds) is { } quote ? quote : funds.Shortage(goal);
    }

    /// <returns>The order after its first round. After a failure, nothing is stored or sent.</returns>
    public Task<MarketResult<TrackedOrder>> PlaceAsync(MarketWallet wallet, OrderGoal goal)
        => PlaceAsync(wallet, _ => goal);

    public async Task<MarketResult<TrackedOrder>> PlaceAsync(
        MarketWallet wallet, Func<CoinStatement, MarketResult<OrderGoal>> choose)
    {
        (long Id, string? Refusal) placed = default;
        var state = await RoundAsync(wallet, (book, coins) =>
        {
            var goal = book.WhyFull is { } full ? full : choose(coins);
            placed = goal.IsOk ? (book.Add(goal.Value, now()).Id, null) : (0, goal.Failure);
            lock (_gate)
            {
                if (IsAttended)
                    _attended.Add(placed.Id);
            }
        });
        return (state.Failure ?? placed.Refusal) is { } failure ? failure : state.Value!.Book.Find(placed.Id)!;
    }

    /// <summary>One round. A failure says nothing about the orders.</summary>
    public Task<MarketResult<WalletState>> AdvanceAsync(MarketWallet wallet) => RoundAsync(wallet, null);

    async Task<MarketResult<WalletState>> RoundAsync(MarketWallet wallet, Action<OrderBook, CoinStatement>? add)
    {
        var stored = await UpdateAsync(Attend);
        if (!stored.IsOk)
            return stored.Failure;
        var steps = stored.Value.Unsettled;
        var read = await StatementAsync(wallet, steps);
        if (read.Value is not { } coins)
            return read.Failure!;
        var traced = await TraceAsync(wallet, coins, steps);
        var (news, signer) = (stored.Value.History.NewAmong(coins.Coins, steps), coins.Escrow.Certificate?.Signer);
        var origins = (await wallet.Client.OriginsAsync(OriginQuery.For(wallet.Address, signer ?? wallet.Key, news)))
            .KindsOf(news, wallet.Key, signer ?? wallet.Key);
        stored = await UpdateAsync(book =>
        {
            var genesis = wallet.Client.Genesis;
            book.Bind(genesis.Filter, wallet.Address);
            book.HasCoinIds |= IsAttended || (FollowsMarketLevel && coins.Level >= ChainLevel.Defaults);
            // In an older frame than another round has seen, coins look free that are spent.
            var isCurrent = coins.Head.Frame >= book.Final;
            if (isCurrent)
                book.Mark = book.Mark.After(coins.Head.Frame, coins.Pulse, genesis.Profile.OrderDelayPulses);
            var view = coins.ToView(wallet.FundsOf(coins), book.Mark, traced) with { Origins = origins };
            add?.Invoke(book, coins);
            Attend(book);
            if (isCurrent)
                book.Advance(view, one => wallet.Sign(one with { PublicKey = wallet.Key }, coins.Escrow), now());
        });
        if (!stored.IsOk)
            return stored.Failure;
        if (stored.Value.IsBusy)
            OnBusy?.Invoke();
        return new WalletState(coins, await SendAsync(wallet.Client, stored.Value, coins.Head.Frame));
    }

    void Attend(OrderBook book)
    {
        lock (_gate)
        {
            foreach (var order in book.Open.Where(order => _attended.Contains(order.Id)))
                order.SignBy = order.SignBy > now() + (Lease / 2) ? order.SignBy : now() + Lease;
        }
    }

    static Task<MarketResult<CoinStatement>> StatementAsync(MarketWallet wallet, IReadOnlyList<OrderStep> steps)
    {
        var share = Math.Max(2, CoinQuery.IdsMax / Math.Max(1, steps.Count));
        return wallet.Client.CoinsAsync(wallet.Address,
            [.. steps.SelectMany(step => step.Witnesses(wallet.Address).Take(share)).Take(CoinQuery.IdsMax)]);
    }

    /// <summary>Asks what became of the steps that have lost an input, but show no output.</summary>
    static async Task<Dictionary<Bytes32, Outcome>> TraceAsync(
        MarketWallet wallet, CoinStatement coins, IReadOnlyList<OrderStep> steps)
    {
        var unspent = coins.Coins.Concat(coins.Found).Select(static coin => coin.Id).ToHashSet();
        Dictionary<Bytes32, Outcome> outcomes = [];
        foreach (var step in steps.Where(step => !step.Effect.Outputs.Any(coin => unspent.Contains(coin.Id))))
        {
            if (step.Effect.Inputs.FirstOrDefault(coin => !unspent.Contains(coin.Id)) is { } missing
                && await wallet.Client.TraceAsync(CoinTrace.QueryFor(step, missing.Id, wallet.Address)) is { } trace
                && trace.After.Header.Number <= coins.Head.Frame
                && trace.OutcomeOf(step, wallet.Address) is { } outcome)
                outcomes[step.Hash] = outcome;
        }
        return outcomes;
    }

    async Task<OrderBook> SendAsync(IMarketClient client, OrderBook book, ulong frame)
    {
        List<Request> due;
        lock (_gate)
            due = _resends.Due(book.Pending, frame);
        foreach (var request in due)
        {
            if (await client.SubmitAsync(request) is not { } refusal)
                continue;
            lock (_gate)
                _resends.OnFailed(request.RequestHash(), frame);
            book = (await UpdateAsync(one => one.OnUnconfirmed(request.RequestHash(), refusal))).Value ?? book;
        }
        return book;
    }

    async Task<MarketResult<OrderBook>> UpdateAsync(Action<OrderBook> change)
    {
        var (book, failure) = await store.UpdateAsync(one =>
        {
            if (!IsAttended && !_isRecovered)
                one.Recover();
            change(one);
        });
        _isRecovered |= failure is null;
        return new(book, failure);
    }
}
