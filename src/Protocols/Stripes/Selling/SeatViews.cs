using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Turns the seats and validators into their JSON.</summary>
static class SeatViews
{
    const double ScoreOne = 1UL << 32;

    /// <param name="self">The address of the member that asks.</param>
    public static SeatsView Of(FinalMarket final, ConsensusProfile profile, Bytes32? self = null)
        => Of(final.Seats, final.Level, profile, self) with { PowerUnits = final.State.Validators.Handover.Power };

    public static SeatsView Of(SeatList list, LevelStanding level, ConsensusProfile profile, Bytes32? self = null)
    {
        var (head, opening, committee, validators) = list;
        var state = !committee.Seats.IsEmpty ? SeatsView.Open
            : opening.IsScheduled ? SeatsView.Scheduled : SeatsView.Closed;
        return new SeatsView(state, head.Frame, opening.OpensAt, opening.TargetPower, opening.BondMin)
        {
            SlotMilliseconds = profile.SlotMilliseconds,
            Seats = [.. committee.Seats.Select(static seat => seat.Owner)],
            Upgrade = level.Level == 0 ? null : Of(level, committee),
            FounderSeats = committee.FounderSeats,
            Validators = [.. validators.OrderByDescending(static one => one.Seats).ThenBy(static one => one.Owner)
                .Select(one => Of(one, head, profile.Market))],
            Votes = [.. opening.Votes.Select(cast
                => new ConsensusVoteView(cast.Member, cast.Member == self, cast.Vote.TargetPower, cast.Vote.BondMin))],
        };
    }

    public static ValidatorView Of(Validator one, MarketHead head, MarketTerms terms) => new(
        one.Owner, one.Key, one.Addresses, one.Seats, one.Draws, one.Stake.Bond,
        one.Stake.ProvedBytes(head.Frame, terms), one.Stake.PowerAt(head.Frame, terms, head.Totals.BondPerTiB),
        one.LockedUntil, one.SlashedUnits, one.Pay.MissedVotes,
        PayOf(one.Pay.Votes, one.Pay.ForVotes), PayOf(one.Pay.Frames, one.Pay.ForFrames))
    { ChainAddress = CoinAddress.Format(one.Owner, head.Chain) };

    /// <summary>One line for the operator.</summary>
    public static string Describe(string state) => state switch
    {
        ValidatorStates.Off => "it does not validate; `quil validator init` starts it",
        ValidatorStates.Connecting => "reading the market",
        ValidatorStates.Closed => "waiting until the market's members run `quil market open-consensus`",
        ValidatorStates.Registering => "registering its signing key and addresses",
        ValidatorStates.Unproved => "it has no power until it has an offer, and proves a deal or wins a ticket",
        ValidatorStates.Candidate => "waiting to be drawn",
        ValidatorStates.Drawn => "it has won a seat",
        ValidatorStates.Seated => "it votes and leads",
        ValidatorStates.Leaving => "keep it running until its seats have been drawn again",
        ValidatorStates.Left => "it no longer validates",
        ValidatorStates.Suspended => "this copy stands aside, and keeps its key and chain",
        _ => "its key signed conflicting votes or frames, and its bond was burned",
    };

    static SeatLevelView Of(LevelStanding level, Committee committee)
    {
        var seats = committee.Seats.Where(seat => level.Supporters.Contains(seat.Key)).ToList();
        return new SeatLevelView(level.Level, ChainLevel.Highest, seats.Count, Voter.QuorumSize(committee.Seats.Length),
            [.. seats.Select(static seat => seat.Owner).Distinct()], level.RisesAt);
    }

    static ValidatorPayView PayOf(ulong count, ScoredUnits pay) => new(count, (double)pay.Score / ScoreOne, pay.Units);
}
