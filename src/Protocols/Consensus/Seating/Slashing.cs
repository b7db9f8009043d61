using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The penalty for equivocation. The escrow records the burned bond as a fee, and the reporter's coin as a
/// withdrawal. The offer goes with its bond; deals continue, but cannot change their content without a new one.
/// A founder has no bond, and loses only its seats.</summary>
static class Slashing
{
    static readonly TaggedHash RewardTag = new("qa/val/report");

    /// <param name="accused">A signing address against which a frame has valid evidence.</param>
    /// <param name="reporter">The signing address of that frame's leader.</param>
    public static ChainState Apply(
        ChainState state, Bytes32 accused, Bytes32 reporter, ulong frame, ValidatorTerms terms)
    {
        var (validators, market) = (state.Validators, state.Market);
        if (validators.SignerAt(accused) is not { } guilty)
            return state.With(validators with { Expelled = validators.Expelled.Add(accused) });
        if (guilty.Status == ValidatorStatus.Slashed)
            return state;
        var escrow = market.EscrowAt(guilty.Owner);
        var (bond, reward) = (escrow.Bond, escrow.Bond / ValidatorTerms.ReporterDivisor);
        guilty = guilty.WithBond(0, terms.EpochOf(frame)) with
        {
            Status = ValidatorStatus.Slashed,
            SlashedUnits = bond,
        };
        escrow = escrow with
        {
            Bond = 0,
            FeesPaid = escrow.FeesPaid + (bond - reward),
            Withdrawn = escrow.Withdrawn + reward,
        };
        var payee = validators.SignerAt(reporter)?.Owner ?? reporter;
        var coin = Coin.Of(RewardTag.Of(guilty.Owner.ToArray()), 0, reward, payee, frame);
        var coins = reward == 0 ? state.Coins : state.Coins.With(coin.Id, coin);
        return state.With(state.ExecutedUpTo, state.Shards, state.Ring, state.Scores, state.Seen, coins)
            .With(validators.With(guilty))
            .With(market.With(escrow) with { Offers = market.Offers.Without(guilty.Owner) });
    }
}
