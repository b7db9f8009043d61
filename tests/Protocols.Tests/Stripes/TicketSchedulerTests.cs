using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class TicketSchedulerTests
{
    const ulong Quil = Emission.UnitsPerQuil, BondPerTiB = 10 * Quil, Target = ulong.MaxValue / 128;

    static readonly ConsensusProfile Profile = ConsensusProfile.Mainnet with { IsFairLaunch = true };
    static readonly Bytes32 Key = new([.. Enumerable.Repeat((byte)7, Bytes32.Length)]);

    TicketScheduler _maker = new(Key, Profile, TicketGoal.Bond, 1, ulong.MaxValue);
    Escrow _escrow = new(ChainHashes.AddressOf(Key));
    StorageOffer? _offer;
    Instant _now = Instant.FromUnixMilliseconds(0);
    ulong _frame = 8;

    MarketPosition Position => new(
        new(_frame, _now, new(new() { BondPerTiB = BondPerTiB }, default, default, default)), _escrow, _offer, [], []);

    [Fact]
    public void It_stops_at_its_bond_and_begins_again_when_that_grows()
    {
        Assert.Null(_maker.NextTry());
        Observe(needed: 2 * Quil);
        Ticket[] winners = [Win(), Win()];
        Assert.NotEqual(winners[0].Counter, winners[1].Counter);
        Assert.Equal((TicketStates.Collecting, null), (_maker.State, _maker.NextTry()));

        Array.ForEach(winners, Pay);
        Observe(needed: 0);
        Assert.Equal((2, false, null), (_maker.View.Paid, _maker.View.FollowsMarket, _maker.NextTry()));
        Observe(needed: 1);
        Assert.NotNull(_maker.NextTry());
    }

    [Fact]
    public void It_goes_on_if_asked_but_not_on_a_checkpoint_that_is_about_to_expire()
    {
        _maker = new(Key, Profile, TicketGoal.Always, 1, 0);
        Observe(needed: 0);
        Wait(63);
        Observe(needed: 0, frames: 0);
        Assert.NotNull(_maker.NextTry());
        Wait(1);
        Assert.Equal((TicketStates.Waiting, null), (_maker.State, _maker.NextTry()));
        Observe(needed: 0, target: Target / 2);
        Assert.Equal((_frame, Target / 2), _maker.NextTry() is { Round: var round }
            ? (round.Checkpoint.Number, round.Target) : default);
    }

    [Fact]
    public void A_winner_is_sent_until_its_pay_or_its_expiry_is_final()
    {
        Observe(needed: 9 * Quil);
        var ticket = Win();
        foreach (var (refusal, slots) in ((string?, int)[])[(null, 32), ("no node answers", 4)])
        {
            Assert.Same(ticket, _maker.NextToSend());
            _maker.OnSent(ticket, refusal, _now);
            Wait(slots - 1);
            Assert.Null(_maker.NextToSend());
            Wait(1);
        }
        Win();
        Win();
        Observe(needed: 9 * Quil, frames: TicketTerms.LifeFrames - 8);
        Assert.Equal((0, null), (_maker.View.Expired, _maker.View.Problem));
        Observe(needed: 9 * Quil);
        Assert.Equal((0, 3, null), (_maker.View.Paid, _maker.View.Expired, _maker.NextToSend()));
        Assert.EndsWith("no node answers", _maker.View.Problem, StringComparison.Ordinal);

        Pay(Win());
        Observe(needed: 8 * Quil);
        Assert.Equal((1, null), (_maker.View.Paid, _maker.View.Problem));
    }

    [Fact]
    public void The_expected_time_follows_from_its_rate_the_target_and_the_pay()
    {
        for (var slot = 0; slot < 300; slot++)
        {
            Observe(needed: (5 * Quil) - 1);
            Wait(1);
            _maker.OnTried(_maker.NextTry()!, null, _now);
        }
        Assert.Equal(0.1, _maker.View.TriesPerSecond, 0.002);
        Assert.Equal(5 * 128 * 10, _maker.View.SecondsToBond!.Value, 100.0);
    }

    [Fact]
    public void A_development_network_is_paced_by_its_slots()
    {
        _maker = new(Key, ConsensusProfile.Devnet, TicketGoal.Always, 2, 0);
        Observe(needed: 0);
        Assert.Equal(16, Enumerable.Range(0, 99).Count(_ => _maker.NextTry() is not null));
        Wait(1);
        Assert.NotNull(_maker.NextTry());
    }

    [Fact]
    public void The_offer_grows_with_the_bond_in_few_steps_that_the_escrow_can_pay()
    {
        var wanted = new StorageOffer(Key, ["/ip4/192.0.2.1/tcp/1"], 64 * MarketTerms.TiB, 1, 0);
        Assert.Equal(OfferStates.Unfunded, OfferPlan.Of(Position, wanted, Profile).State);
        Assert.True(OfferPlan.Of(Position, wanted with { Addresses = [] }, Profile, earns: true).NeededUnits > 0);
        var sizes = new List<ulong>();
        for (OfferPlan plan; (plan = OfferPlan.Of(Position, wanted, Profile, earns: true)) != new OfferPlan("offered");)
        {
            if (plan.Request is not StorageOffer offer)
            {
                Assert.Equal(_offer is null ? OfferStates.Earning : OfferStates.Offered, plan.State);
                _escrow = _escrow with { Tickets = _escrow.Tickets with { Units = _escrow.Tickets.Units + Quil } };
                continue;
            }
            var fee = Profile.FeesAt(0, ChainLevel.Highest).Of(offer);
            Assert.InRange(offer.Bond,
                Profile.Market.OfferBond(offer.SizeBytes, BondPerTiB), _escrow.Bond + _escrow.Available - fee);
            (_offer, _escrow) = (offer, _escrow with { Bond = offer.Bond, FeesPaid = _escrow.FeesPaid + fee });
            sizes.Add(offer.SizeBytes);
        }
        Assert.InRange(sizes[0], Profile.Market.BondBytesMin, 2 * Profile.Market.BondBytesMin);
        Assert.Equal(wanted.SizeBytes, sizes[^1]);
        Assert.InRange(sizes.Count, 20, 26);
        Assert.Equal((UInt128)(641 * Quil), _escrow.Tickets.Units);
    }

    [Fact]
    public void A_run_ends_with_a_stamped_proof_exactly_if_its_output_wins()
    {
        using var arithmetic = VdfArithmetics.Auto().Create();
        var (terms, vdf, winners) = (TicketTerms.Devnet, VdfProfile.Test256, 0);
        for (var counter = 0UL; counter < 16; counter++)
        {
            var attempt = new TicketTry(Key, new(new(8, Key), ulong.MaxValue / 2, 1), counter);
            using var run = new TicketRun(attempt, terms, vdf, arithmetic);
            var steps = 1;
            while (!run.Advance())
                steps++;
            var proof = new WesolowskiProver(vdf, arithmetic).Prove(attempt.Puzzle.ToArray(), terms.Squarings);
            var wins = new Ticket(attempt.Round.Checkpoint, counter, proof, 0).Wins(Key, attempt.Round.Target);
            Assert.Equal(wins ? proof : null, run.Winner?.Output.ToArray());
            // A loser ends with its squarings, after the steps for the discriminant and for resuming.
            Assert.True(run.Winner?.HasStamp(Key, terms.StampBits) ?? steps == 3);
            winners += wins ? 1 : 0;
        }
        Assert.InRange(winners, 1, 15);
    }

    void Observe(UInt128 needed, ulong frames = 8, ulong target = Target)
    {
        _frame += frames;
        _maker.Observe(Position, new TicketRound(new(_frame, Key), target, Quil), needed, _now);
    }

    void Wait(int slots) => _maker.OnSlot(_now += TimeSpan.FromMilliseconds(slots * Profile.SlotMilliseconds));

    Ticket Win()
    {
        var attempt = _maker.NextTry()!;
        var ticket = new Ticket(attempt.Round.Checkpoint, attempt.Counter, default, 0);
        _maker.OnTried(attempt, ticket, _now);
        return ticket;
    }

    void Pay(Ticket ticket) => _escrow = _escrow with { Tickets = _escrow.Tickets.With(ticket, Quil, _frame) };
}
