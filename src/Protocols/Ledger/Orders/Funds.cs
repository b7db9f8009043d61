using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>What the payee would get, and what all requests of the payment would burn.</summary>
sealed record PaymentQuote(UInt128 Units, UInt128 Fee);

/// <summary>The money of one owner, and the requests that pay from it.</summary>
sealed record Funds(Bytes32 Owner, IReadOnlyList<Coin> Coins, Fees Fees = default)
{
    /// <summary>The most rounds of withdrawals, merges and splits that precede a payment.</summary>
    public const int RoundsMax = 16;

    /// <summary>The chain's level has <see cref="Pay"/>.</summary>
    public bool CanPay { get; init; }

    /// <summary>The owner may have further, smaller coins.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Null for a wallet that knows no escrow.</summary>
    public Escrow? Escrow { get; init; }

    /// <summary>What may be withdrawn from the escrow.</summary>
    public UInt128 Claimable { get; init; }

    public UInt128 CoinUnits => Sum(Coins);

    UInt128 WithdrawalFee => Fees.Of(new WithdrawEscrow(0, 0));

    public static UInt128 Sum(IEnumerable<Coin> coins)
        => coins.Aggregate(UInt128.Zero, static (sum, coin) => checked(sum + coin.Amount));

    /// <summary>Whether a request of a payment pays the payee, rather than preparing a coin.</summary>
    public static bool Pays(PricedRequest step) => step.Body is Pay or Transfer;

    /// <summary>Null if there is nothing to claim.</summary>
    public PricedRequest? Claim() => Withdraw(Claimable);

    /// <summary>One request for all these payees, with the change last; null if no request can pay them.</summary>
    public PricedRequest? Paying(IReadOnlyList<PayOutput> payees)
    {
        var units = payees.Aggregate(UInt128.Zero, static (sum, one) => checked(sum + one.Amount));
        var needed = units + FeeOf(1, payees.Count);
        if (Coins.Where(coin => coin.Amount >= needed).MinBy(static coin => coin.Amount) is { } enough)
            return Paying([enough], payees, units);
        var largest = Largest().Take(Coin.AtOnceMax).ToArray();
        for (var count = 2; count <= largest.Length; count++)
        {
            if (Paying(largest[..count], payees, units) is { } request)
                return request;
        }
        return null;
    }

    /// <summary>The next request of a payment; null if the money is not enough.</summary>
    /// <param name="others">What further payments will need, so that one withdrawal serves them too.</param>
    public PricedRequest? Next(Bytes32 to, UInt128 units, UInt128 others = default)
    {
        if (units > CoinUnits + Claimable)
            return null;
        var step = CanPay ? Paying([new(to, units)]) : Payment.Next(Coins, units, to, Fees);
        if (step is null && units <= CoinUnits && Coins.Count > Coin.AtOnceMax)
            step = Merges().FirstOrDefault();
        var fee = CanPay ? FeeOf(1, 1) : Fees.Of(new Transfer(default, to));
        return step ?? Withdraw(UInt128.Min(Claimable, units + others + fee + WithdrawalFee));
    }

    /// <summary>The next requests of a payment of everything, which can be sent together; empty if nothing would be
    /// left after the fees.</summary>
    public IReadOnlyList<PricedRequest> NextOfAll(Bytes32 to)
    {
        if (Claim() is { } withdrawal)
            return [withdrawal];
        if ((IsPartial || Coins.Count > (CanPay ? Coin.AtOnceMax : 1)) && Merges().ToList() is [_, ..] merges)
            return merges;
        var largest = Largest().Take(CanPay ? Coin.AtOnceMax : 1).ToArray();
        for (var count = largest.Length; count > 0; count--)
        {
            var fee = CanPay ? FeeOf(count, 1) : Fees.Of(new Transfer(default, to));
            if (largest[0].Amount <= fee)
                continue;
            ICoinRequest body = CanPay
                ? new Pay(IdsOf(largest[..count]), [new(to, Sum(largest[..count]) - fee)])
                : new Transfer(largest[0].Id, to);
            return [new(body, largest[0].Id, fee)];
        }
        return [];
    }

    /// <summary>Plays a payment through; null if the money is not enough.</summary>
    /// <param name="units">Null for everything.</param>
    public PaymentQuote? Quote(Bytes32 to, UInt128? units)
    {
        var (funds, burned) = (this, UInt128.Zero);
        for (var round = 0; round < RoundsMax; round++)
        {
            var steps = units is not { } amount ? funds.NextOfAll(to)
                : funds.Next(to, amount) is { } next ? [next] : [];
            if (steps.Count == 0)
                return null;
            foreach (var step in steps)
            {
                var origin = step.ToRequest(default, (ulong)round, 0, default).RequestHash();
                var effect = CoinEffect.Of(step, origin, funds);
                burned += step.Body is WithdrawEscrow ? WithdrawalFee : step.Fee;
                if (Pays(step))
                    return new(effect.Outputs[0].Amount, burned);
                Coin[] made = step.Body is WithdrawEscrow withdrawal
                    ? [Coin.Of(origin, 0, withdrawal.Amount - WithdrawalFee, Owner, 0)] : [.. effect.Outputs];
                funds = funds with
                {
                    Coins = [.. funds.Without(effect.Inputs).Coins, .. made],
                    Claimable = funds.Claimable - ((step.Body as WithdrawEscrow)?.Amount ?? 0),
                    IsPartial = false,
                };
            }
        }
        return null;
    }

    public Funds Without(IEnumerable<Coin> reserved)
    {
        var ids = reserved.Select(static coin => coin.Id).ToHashSet();
        return ids.Count == 0 ? this : this with { Coins = [.. Coins.Where(coin => !ids.Contains(coin.Id))] };
    }

    /// <summary>Why a payment is not possible, and what can be done.</summary>
    public string Shortage(OrderGoal goal) => goal.Kind == GoalKind.PayAll
        ? $"there is nothing to send{(Fees.AreAsked ? " after the fee" : "")}"
        : (Escrow is null ? "this node's coins" : Escrow.Balance == 0 ? "the coins"
            : "the coins and the claimable part of the escrow")
            + $" do not cover the amount{(Fees.AreAsked ? " and the fee" : "")}"
            + (IsPartial ? $"; only the {Coins.Count} largest coins are known, so pay it in parts"
                : Escrow is null ? "; `quil token claim` turns final earnings into a coin" : "");

    /// <param name="inputs">The largest first, since it pays the fee.</param>
    PricedRequest? Paying(Coin[] inputs, IReadOnlyList<PayOutput> payees, UInt128 units)
    {
        var all = Sum(inputs);
        if (all < units || all - units < FeeOf(inputs.Length, payees.Count))
            return null;
        var (spare, fee) = (all - units, FeeOf(inputs.Length, payees.Count + 1));
        // Change that would not pay for its own coin is added to the fee.
        IReadOnlyList<PayOutput> outputs = spare > fee ? [.. payees, new(Owner, spare - fee)] : payees;
        fee = UInt128.Min(fee, spare);
        return inputs[0].Amount > fee ? new(new Pay(IdsOf(inputs), outputs), inputs[0].Id, fee) : null;
    }

    IEnumerable<PricedRequest> Merges() =>
        from part in Largest().Chunk(Coin.AtOnceMax)
        let merge = new Merge(IdsOf(part))
        let fee = Fees.Of(merge)
        where part.Length > 1 && part[0].Amount > fee && Sum(part) - fee > part[0].Amount
        select new PricedRequest(merge, part[0].Id, fee);

    IEnumerable<Coin> Largest() => Coins.OrderByDescending(static coin => coin.Amount);

    UInt128 FeeOf(int inputs, int outputs) => Fees.Of(new Pay(new Bytes32[inputs], new PayOutput[outputs]));

    PricedRequest? Withdraw(UInt128 units)
        => units > WithdrawalFee ? new PricedRequest(new WithdrawEscrow(units, Escrow!.Withdrawn)) : null;

    static Bytes32[] IdsOf(Coin[] coins) => [.. coins.Select(static coin => coin.Id)];
}
