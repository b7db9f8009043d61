using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Divides the earnings of the <see cref="ValidatorPool"/> among the validators' escrows. What a validator
/// does not earn is burned, so nobody gains from another's missed vote.</summary>
static class ValidatorPay
{
    /// <summary>Pays the leader of a frame that is being executed, and keeps the rest for votes.</summary>
    public static ChainState Credit(ChainState state, FrameReward reward, Bytes32 leader)
    {
        if (ValidatorPool.In(reward) is not { } pool)
            return state;
        var all = new ScoredUnits(pool.Score, pool.Units);
        var led = all.Part(pool.LeaderScore);
        state = state.With(state.Validators with { Pot = state.Validators.Pot + (all - led) });
        if (led.Score == 0)
            return state;
        var validator = state.Validators.SignerAt(leader)!;
        var pay = validator.Pay;
        return Pay(state, validator, pay with { Frames = pay.Frames + 1, ForFrames = pay.ForFrames + led });
    }

    /// <summary>Pays for the votes from a checkpoint, and notes the seats that missed it.</summary>
    public static ChainState Tally(ChainState state, RecordedCheckpoint past, ConsensusProfile profile)
    {
        var perSeat = ValidatorPool.SeatScore(profile.Validators.Seats) * (uint)profile.CheckpointFrames;
        // While finality stalls, honest votes skip checkpoints, and frames do not include those.
        var isFinal = past.IsFinal;
        foreach (var (place, voter) in past.Voters.Index())
        {
            if (state.Validators.SignerAt(voter.Address) is not { Pay: var pay } validator)
                continue;
            var seats = (uint)voter.Weight;
            var due = state.Validators.Pot.Part(perSeat * seats);
            state = state.With(state.Validators with { Pot = state.Validators.Pot - due });
            if (past.Voted.Contains(place))
                pay = pay with { Votes = pay.Votes + seats, ForVotes = pay.ForVotes + due };
            else
            {
                pay = pay with { MissedVotes = pay.MissedVotes + (isFinal ? seats : 0) };
                state = Burn(state, due.Units);
            }
            state = Pay(state, validator, pay);
        }
        return isFinal ? state.With(CountMissed(state.Validators, past)) : state;
    }

    static ValidatorState CountMissed(ValidatorState state, RecordedCheckpoint past)
    {
        var runs = state.Committee.Seats.Zip(state.Rotation.Missed, (seat, missed)
            => Voter.IndexOf(past.Voters, seat.Address) is var place && place < 0 ? missed
                : past.Voted.Contains(place) ? 0 : missed + 1);
        return state with { Rotation = state.Rotation with { Missed = [.. runs] } };
    }

    static ChainState Pay(ChainState state, Validator validator, ValidatorEarnings total)
    {
        var units = total.Units - validator.Pay.Units;
        if (validator.Status == ValidatorStatus.Slashed)
            return Burn(state, units);
        var escrow = state.Market.EscrowAt(validator.Owner);
        return state.With(state.Validators.With(validator with { Pay = total }))
            .With(state.Market.With(escrow with { EmissionEarned = escrow.EmissionEarned + units }));
    }

    static ChainState Burn(ChainState state, UInt128 units)
    {
        var totals = state.Market.Totals;
        return state.With(state.Market with { Totals = totals with { BurnedUnits = totals.BurnedUnits + units } });
    }
}
