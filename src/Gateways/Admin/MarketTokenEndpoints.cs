using QuilActors.Actors.Market;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>The key with which an account or holder owns money on a market.</summary>
/// <param name="Sign">Signs with the key that the escrow names.</param>
/// <param name="KeepUnits">The escrow balance below which the node would put withdrawn coins back.</param>
sealed record MarketWallet(
    IMarketClient Client, Bytes32 Key, Func<Request, Escrow, Request> Sign, UInt128 KeepUnits = default);

/// <summary>Routes for money on a market, at members and at holders. They keep no state: each call submits one step.
/// </summary>
/// <param name="find">Throws an <see cref="AdminException"/> if the node has no market.</param>
sealed class MarketTokenEndpoints(Func<Task<MarketWallet>> find) : ICommandPalette
{
    public string Name => "market";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        MarketRoutes.GetBalance.Handle(_ => BalanceAsync()),
        MarketRoutes.Claim.Handle(_ => StepAsync(static payment => payment.Claim(), "there is nothing to claim")),
        MarketRoutes.Transfer.Handle(TransferAsync),
    ];

    public static T Require<T>(MarketResult<T> result)
        where T : class
        => result.IsOk ? result.Value : throw Unavailable(result.Failure);

    async Task<MarketBalanceView> BalanceAsync()
    {
        var (position, payment) = await ReadAsync(await find());
        return ViewOf(position, payment);
    }

    async Task<MarketStepView> TransferAsync(HttpContext http)
    {
        var asked = await MarketRoutes.Transfer.ReadAsync(http, (await find()).Client.Genesis.Chain);
        if (asked is not { To: { } to, Units: { } units } || units == 0)
            throw AdminException.BadRequest("'to' must be an address, and 'units' must be greater than zero");
        return await StepAsync(payment => payment.Next(to, units),
            "the coins and the claimable part of the escrow do not cover the amount and its fees");
    }

    async Task<MarketStepView> StepAsync(Func<EscrowPayment, PricedRequest?> plan, string shortage)
    {
        var wallet = await find();
        var (position, payment) = await ReadAsync(wallet);
        var step = plan(payment) ?? throw new AdminException(409, AdminErrors.Conflict, shortage,
            "see `quil token balance --market`; a bond, reserved rent and an account's budget stay in the escrow");
        var failure = await wallet.Client.SubmitAsync(step.Body, position.Head, wallet.Key, request => wallet.Sign(
            step.ToRequest(request.Filter, request.Nonce, request.Expires, request.PublicKey), position.Escrow));
        if (failure is not null)
        {
            throw new AdminException(503, AdminErrors.Unavailable, failure,
                "the request may still take effect; watch `quil token balance --market` before you repeat it");
        }
        var (kind, coin) = Describe(step.Body);
        return new MarketStepView(
            kind, coin, position.Head.Frame + MarketHead.RequestFrames, ViewOf(position, payment));
    }

    static (string Kind, Bytes32? Coin) Describe(IRequestBody body) => body switch
    {
        Transfer transfer => ("transfer", transfer.Coin),
        Split split => ("split", split.Coin),
        Merge merge => ("merge", merge.Coins[0]),
        _ => ("withdrawal", null),
    };

    static async Task<(MarketPosition, EscrowPayment)> ReadAsync(MarketWallet wallet)
    {
        var position = Require(await wallet.Client.HolderAsync(wallet.Key, []));
        return (position, new EscrowPayment(position, wallet.Client.Genesis.Profile, wallet.KeepUnits));
    }

    static MarketBalanceView ViewOf(MarketPosition position, EscrowPayment payment)
    {
        var escrow = position.Escrow;
        return new MarketBalanceView(escrow.Owner, position.Head.Frame,
            [.. position.Coins.Select(static coin => coin.Id)], payment.CoinUnits, escrow.Balance,
            payment.ClaimableUnits, escrow.Bond, escrow.Funded, escrow.Withdrawn, escrow.RentPaid, escrow.RentEarned,
            escrow.Vouchers.Paid, escrow.Vouchers.Earned, escrow.FeesPaid)
        { ChainAddress = CoinAddress.Format(escrow.Owner, position.Head.Chain) };
    }

    static AdminException Unavailable(string failure)
        => new(503, AdminErrors.Unavailable, failure, "check that the market's nodes run and can be reached");
}
