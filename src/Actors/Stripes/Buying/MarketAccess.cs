using Akka.Actor;
using QuilActors.Actors.Market;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>The market that an account has joined, and its keys there.</summary>
sealed record JoinedMarket(MarketFile File, IMarketClient Client, Func<AccountKeys> Keys)
{
    /// <summary>Set in the answer to <see cref="GetJoinedMarket"/>.</summary>
    public UInt128 BudgetUnits { get; init; }

    /// <inheritdoc cref="AccountKeys.Account"/>
    public Bytes32 Account => Keys().Account;

    public MarketWallet Wallet => new(Client, Account, (request, escrow)
        => Keys().SignerAt(escrow) is { } key ? key.Sign(request with { PublicKey = key.PublicKey }) : null,
        BudgetUnits);

    /// <summary>Signs a request with the key that the market expects for it.</summary>
    /// <returns>Null if it was pooled.</returns>
    public async Task<string?> SubmitAsync(IMarketRequest request, MarketPosition position)
        => (request is ReplaceKey ? Keys().Current : Keys().SignerAt(position.Escrow)) is { } key
            ? await Client.SubmitAsync(request, position.Head, key.PublicKey, key.Sign) : MarketAccess.HasOtherKey;
}

/// <summary>A member's client of the account's market, and the commands that concern it. Thread-safe.</summary>
sealed class MarketAccess(ActorSystem system, StorageScope scope, IStewardPorts ports)
{
    public const string HasOtherKey = OrderBook.HasOtherKey;

    public static readonly StorageRefused NotJoined = new(StorageRefusal.NotFound,
        "the account has not joined a market; run `quil account join market.json --budget QUIL`");

    volatile Tuple<string, JoinedMarket>? _open;

    public JoinedMarket Open(MarketChoice choice)
    {
        var market = _open is { } open && open.Item1 == choice.Json ? open.Item2
            : (_open = Tuple.Create(choice.Json, Connect(choice.Parse()))).Item2;
        market.Client.Trust.Adopt(choice.Checkpoint, Clock.Now(system));
        return market;
    }

    public async Task<object> FindAsync()
    {
        await ports.SyncAsync();
        return await ports.QueryAsync(static catalog => catalog.Market) is { } choice
            ? Open(choice) with { BudgetUnits = choice.Budget } : NotJoined;
    }

    public async Task<object> JoinAsync(JoinMarket join)
    {
        await ports.SyncAsync();
        var catalog = await ports.QueryAsync(CatalogSummary.Of);
        if (catalog.Fence is { } fence)
            return Conflict(fence.Message);
        if ((join.Json ?? catalog.Market?.Json) is not { } json)
            return NotJoined;
        if (join.Budget == 0 && !join.IsEmpty && StorageChangeRules.CheckLeaving(catalog) is { } reason)
            return Conflict(reason);
        try
        {
            return await JoinAsync(catalog, new MarketChoice(MarketFile.Parse(json).ToJson(), join.Budget));
        }
        catch (GenesisException e)
        {
            return new StorageRefused(StorageRefusal.Invalid, $"the market's file is not valid: {e.Message}");
        }
    }

    static StorageRefused Conflict(string message) => new(StorageRefusal.Conflict, message);

    async Task<object> JoinAsync(CatalogSummary catalog, MarketChoice choice)
    {
        var market = choice.Json == catalog.Market?.Json ? Open(choice) : Connect(choice.Parse());
        market.Client.Trust.Adopt(catalog.Market?.Checkpoint, Clock.Now(system));
        if (catalog.Market is { } old && !IsSameChain(old.Parse(), market.File)
            && catalog.Holders.Any(static holder => holder.IsRented))
        {
            return Conflict("the account still rents holders on another market; run `quil account leave`, and wait "
                + "until they are gone");
        }
        var answer = await market.Client.AccountAsync(scope.Account);
        if (answer is not { IsOk: true, Value: { } position })
            return new StorageRefused(StorageRefusal.Unavailable, $"nothing was changed: {answer.Failure}");
        var view = PurchaseStatus.With(
            choice.ToView(scope.Account), position, market.File.Terms, catalog.Holders);
        if (Objection(view, position) is { } objection)
            return Conflict(objection);
        await ports.WriteAsync(StorageAtoms.SetMarket(choice));
        return view;
    }

    static bool IsSameChain(MarketFile one, MarketFile other)
        => GenesisFile.ToJson(one.Genesis) == GenesisFile.ToJson(other.Genesis);

    string? Objection(PurchaseView view, MarketPosition position)
    {
        if (!position.Head.Totals.IsOpen)
            return "the market is not open; its members must run `quil market open`";
        if (scope.Keys().SignerAt(position.Escrow) is null && view.BudgetUnits > 0)
            return HasOtherKey;
        if (scope.Keys().IsSuperseded(position.Escrow, ports.AccountEpoch))
            return AccountFence.OfMarket.Message;
        return view.BudgetUnits > 0 && view.BudgetUnits < view.CostUnits
            ? "the budget is below the cost that `quil account status` shows, so nothing could be repaired; "
                + "delete objects first, or run `quil account leave`"
            : null;
    }

    JoinedMarket Connect(MarketFile file)
        => new(file, MarketClient.Over(system, scope.Net, file, scope.Ports.MarketCheck(file.Genesis)), scope.Keys);
}
