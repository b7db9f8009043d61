using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>Plans the payments of an account or holder, whose money is in coins and in its escrow. A step names the
/// coin or the withdrawn total that it starts from, so a repeated step has no effect.</summary>
/// <param name="keepUnits">The escrow balance that is never withdrawn.</param>
sealed class EscrowPayment(MarketPosition position, ConsensusProfile profile, UInt128 keepUnits)
{
    readonly Fees _fees = HighestFees(profile);
    readonly Escrow _escrow = position.Escrow;

    public UInt128 CoinUnits => position.Coins.Aggregate(UInt128.Zero, static (sum, coin) => sum + coin.Amount);

    public UInt128 ClaimableUnits
        => UInt128.Min(_escrow.Available, _escrow.Balance - UInt128.Min(_escrow.Balance, keepUnits));

    UInt128 WithdrawalFee => _fees.Of(new WithdrawEscrow(0, 0));

    /// <summary>A light client does not know the size of the world state. Fees are highest for the smallest.</summary>
    public static Fees HighestFees(ConsensusProfile profile)
        => profile.ChargesFees ? new Fees(profile.EmissionDifficulty, 0) : default;

    /// <summary>Null if there is nothing to claim.</summary>
    public PricedRequest? Claim() => Withdraw(ClaimableUnits);

    /// <summary>The next step of a payment, of which a transfer is the last; null if the money is not enough.</summary>
    public PricedRequest? Next(Bytes32 to, UInt128 units)
    {
        if (units > CoinUnits + ClaimableUnits)
            return null;
        if (Payment.Next(position.Coins, units, to, _fees) is { } step)
            return step;
        var needed = units + _fees.Of(new Transfer(default, to)) + WithdrawalFee;
        return needed <= ClaimableUnits ? Withdraw(needed) : Claim();
    }

    PricedRequest? Withdraw(UInt128 units)
        => units > WithdrawalFee ? new PricedRequest(new WithdrawEscrow(units, _escrow.Withdrawn)) : null;
}
