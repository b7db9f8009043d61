using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Tests.Consensus;

namespace QuilActors.Protocols.Tests.Validators;

public sealed class PowerTests
{
    const ulong Bond = 1_000, Term = TestMarket.Term;

    static readonly Stake Bonded = default(Stake) with { Bond = Bond };

    [Theory]
    [InlineData(0, 500)]
    [InlineData(500, 750)]
    [InlineData(1_000, 1_000)]
    [InlineData(9_000, 1_000)]
    public void Proved_storage_at_most_doubles_power(ulong bytes, int power)
        => Assert.Equal(power, PowerOf(Bonded.WithProof(bytes * Term, Term - 1, TestMarket.Terms), Term));

    [Fact]
    public void Power_needs_a_proof_in_the_last_term()
    {
        var stake = Bonded.WithProof(Bond * Term, Term - 1, TestMarket.Terms);
        Assert.Equal([0, 750, 0], [PowerOf(Bonded, 1), PowerOf(stake, Term + (Term / 2)), PowerOf(stake, 2 * Term)]);
    }

    [Fact]
    public void Later_changes_do_not_alter_the_power_of_an_epoch()
    {
        var validator = new Validator(default, default, []).WithBond(1, 1).WithBond(2, 2).WithBond(3, 3);
        for (var epoch = 4UL; epoch < 10; epoch++)
        {
            validator = validator.WithBond(Bond, epoch).WithBond(epoch, epoch);
            Assert.Equal(epoch - 3, validator.StakeBefore(epoch - ValidatorTerms.LookbackEpochs).Bond);
            Assert.Equal(4, validator.Stakes.Length);
        }
    }

    [Fact]
    public void The_handover_follows_the_lowest_recent_power_at_a_bounded_rate_and_is_not_reversed()
    {
        var terms = ValidatorTerms.Mainnet;
        var (handover, frame) = (SeatHandover.None, 0UL);
        Assert.Equal(0, Hold(power: 1_000, terms.HandoverHoldFrames - terms.EpochFrames));
        Assert.Equal(0, Hold(power: 250, terms.EpochFrames));
        Assert.Equal(10, Hold(power: 1_000, 10 * terms.HandoverStepFrames));
        Assert.Equal(32, Hold(power: 1_000, terms.HandoverHoldFrames / 2));
        Assert.Equal(32, Hold(power: 0, terms.HandoverHoldFrames));
        Assert.Equal(128, Hold(power: 5_000, 2 * terms.HandoverHoldFrames));

        int Hold(ulong power, ulong frames)
        {
            for (var end = frame + frames; frame < end; frame += terms.EpochFrames)
                handover = handover.After(power, 1_000, frame, terms);
            return handover.Released;
        }
    }

    [Fact]
    public void Quorums_share_a_third_of_the_seats_even_across_a_change()
        => Assert.All(ConsensusProfile.All.Select(profile => profile.Validators.Seats),
            seats => Assert.True(3 * ((2 * Voter.QuorumSize(seats)) - seats - 1) >= seats));

    static int PowerOf(Stake stake, ulong frame) => (int)stake.PowerAt(frame, TestMarket.Terms, MarketTerms.TiB);
}
