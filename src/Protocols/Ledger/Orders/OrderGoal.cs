using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

enum GoalKind : byte
{
    Pay = 1,

    /// <summary>Pay all coins and the claimable part of the escrow, less the fees.</summary>
    PayAll = 2,

    /// <summary>Turn earnings into a coin.</summary>
    Claim = 3,

    /// <summary>Submit one request.</summary>
    Request = 4,
}

/// <summary>What an order is to achieve.</summary>
/// <param name="Request">Without a fee, the wallet chooses the fee and the coin that pays it.</param>
sealed record OrderGoal(GoalKind Kind, Bytes32 To = default, UInt128 Units = default, PricedRequest? Request = null)
{
    public static OrderGoal Claim { get; } = new(GoalKind.Claim);

    public bool IsPayment => Kind is GoalKind.Pay or GoalKind.PayAll;

    public static OrderGoal Pay(Bytes32 to, UInt128 units) => new(GoalKind.Pay, to, units);

    /// <param name="most">The amount that the user has agreed to; zero for no limit.</param>
    public static OrderGoal PayAll(Bytes32 to, UInt128 most = default) => new(GoalKind.PayAll, to, most);

    public static OrderGoal Submit(PricedRequest request) => new(GoalKind.Request, Request: request);

    /// <summary>Null if the money is not enough. Only for a payment.</summary>
    public PaymentQuote? Quote(Funds funds) => funds.Quote(To, Kind == GoalKind.Pay ? Units : null);

    public string Describe(ChainId chain) => Kind switch
    {
        GoalKind.Pay => $"transfer {Amounts.Quil(Units)} to {CoinAddress.Format(To, chain)}",
        GoalKind.PayAll => $"transfer everything to {CoinAddress.Format(To, chain)}",
        GoalKind.Request when Request!.Body is ICoinRequest => $"{Request.Body.Kind}".ToLowerInvariant(),
        _ => "claim",
    };

    public static OrderGoal Read(ref CanonicalReader reader)
    {
        var goal = new OrderGoal((GoalKind)reader.U8(), reader.B32(), reader.U128());
        if (goal.Kind != GoalKind.Request)
            return goal;
        IRequestBody body = (RequestKind)reader.U8() switch
        {
            RequestKind.Transfer => Transfer.Read(ref reader),
            RequestKind.Split => Split.Read(ref reader),
            RequestKind.Merge => Merge.Read(ref reader),
            RequestKind.Pay => Ledger.Pay.Read(ref reader),
            RequestKind.MintClaim => Ledger.Claim.Read(ref reader),
            _ => Deals.WithdrawEscrow.Read(ref reader),
        };
        return goal with { Request = new(body, reader.B32(), reader.U128()) };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U8((byte)Kind);
        writer.B32(To);
        writer.U128(Units);
        if (Request is null)
            return;
        writer.U8((byte)Request.Body.Kind);
        writer.Raw(Request.Body.ToArray());
        writer.B32(Request.FeeCoin);
        writer.U128(Request.Fee);
    }
}
