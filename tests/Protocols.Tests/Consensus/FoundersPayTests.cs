using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Validators;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>What founders and validators get of a fair launch from level 9 on.</summary>
public sealed class FoundersPayTests
{
    /// <summary>What a mainnet's frame emits.</summary>
    const ulong Units = 4 * Emission.UnitsPerQuil;

    readonly TestParty _founder = new(1), _miner = new(60);

    [Theory]
    [InlineData(0, Units / 100_000)]
    [InlineData(Units / 10, Units / 1_000)]
    [InlineData(5 * Units, 9 * Units / 1_000)]
    public void Founders_get_a_hundredth_of_the_average_and_validators_their_tenth_whatever_is_stored(
        ulong collected, ulong founders)
    {
        var work = new FrameWork(default, [], 64 * MarketTerms.TiB, 1)
        { DealBytes = 64 * MarketTerms.TiB, Launch = LaunchPhase.Open, CollectedUnits = collected };

        AssertPay(null, founders, 0);
        AssertPay(new(128, 0, IsLedByFounder: true), founders, 0);
        AssertPay(new(128, 128, IsLedByFounder: false), 0, Units / 10);
        // Of 64 points, the leader has 16, and half of the seats have 24.
        AssertPay(new(128, 64, IsLedByFounder: true), founders, Units / 10 * 24 / 64);
        AssertPay(new(128, 64, IsLedByFounder: false), 0, Units / 10 * 40 / 64);

        void AssertPay(SeatWork? seats, ulong founder, ulong validators)
        {
            var reward = new ScoreUnitReward(10_000, 1_150_000).Reward(work with { Seats = seats });
            Assert.Equal(Units, reward.EmissionUnits);
            Assert.Equal(founder, (double)(reward.Provers.SingleOrDefault(one => one.Prover.IsZero)?.Units ?? 0), 1.0);
            Assert.Equal(validators, (double)(ValidatorPool.In(reward)?.Units ?? 0), 1.0);
            Assert.DoesNotContain(reward.Provers, static one => one.Prover == DealPool.Address);
        }
    }

    [Fact]
    public void A_ticket_gets_nine_tenths_of_a_frame_and_the_founders_a_hundredth_of_it_even_if_they_delay_execution()
    {
        var market = new TestMarket(level: ChainLevel.Defaults, isFairLaunch: true);
        market.Run(24);
        var (before, least) = (market.Head, market.Head.Reward.EmissionUnits / LaunchShares.ClosedParts);
        market.Apply(_miner, market.Win(_miner));
        var paid = market.EscrowOf(_miner).Balance;
        Assert.Equal(market.Head.Reward.EmissionUnits / 10 * 9, paid);

        // Frames without a new pulse execute nothing.
        for (var i = 0; i < 200; i++)
            market.Head = market.Chain.Extend(market.Head);

        var earned = market.Head.Earned()[_founder.Address] - before.Earned()[_founder.Address];
        Assert.InRange(earned, paid / 110, (paid / 100) + (least * (market.Head.Number - before.Number)));
    }

    [Theory]
    [InlineData(ChainLevel.Integrity, 0)]
    [InlineData(ChainLevel.Defaults, OpenMarket.Bond / 2)]
    public void A_paid_ticket_gives_a_validator_without_customers_the_power_of_half_its_bond(int level, ulong power)
    {
        var open = new OpenMarket(holders: 0, level: level, isFairLaunch: true);
        var holder = open.Market.Holder(OpenMarket.Bond);
        open.Market.Apply(holder, open.Registration(holder));
        open.Market.Run(16);
        Assert.Equal(UInt128.Zero, PowerAfter(0));

        open.Market.Apply(holder, open.Market.Win(holder));

        Assert.Equal<UInt128>([power, 0], [PowerAfter(0), PowerAfter(TestMarket.Term + 1)]);

        UInt128 PowerAfter(ulong frames)
            => open.Of(holder).Stake.PowerAt(open.Head.Number + frames, TestMarket.Terms, TestMarket.Bond);
    }

    [Theory]
    [InlineData(ChainLevel.Integrity, true)]
    [InlineData(ChainLevel.Defaults, false)]
    public void Proved_bytes_add_no_power(int level, bool addsPower)
    {
        var open = new OpenMarket(holders: 1, level: level, isFairLaunch: true);
        open.Market.RunUntil(() => open.Of(open.Holders[0]).Stake.ProvedAt > 0);
        Assert.Equal(addsPower, open.Of(open.Holders[0]).Stake.Current > 0);
    }

    [Theory]
    [InlineData(ChainLevel.Integrity, 15)]
    [InlineData(ChainLevel.Defaults, 10)]
    public void A_ninth_founder_does_not_raise_the_emission(int level, ulong hundredths)
    {
        var market = new TestMarket(isOpen: false, members: 9, level: level, isFairLaunch: true);
        market.Run(2);
        Assert.Equal(Units * hundredths / 100, market.Head.Reward.EmissionUnits);
    }

    [Theory]
    [InlineData(ChainLevel.Integrity, true)]
    [InlineData(ChainLevel.Defaults, false)]
    public void A_paid_ticket_pays_no_account_whose_signer_its_key_becomes(int level, bool paysTwice)
    {
        var market = new TestMarket(level: level, isFairLaunch: true);
        var (key, owner) = (new AccountKey(TestChain.Fill(7).ToArray()), new OwnerKey(TestChain.Fill(8).ToArray()));
        var payer = market.Party(0);
        market.Apply(payer, new FundEscrow(market.GiveCoin(payer, 1_000), ChainHashes.AddressOf(key.PublicKey)));
        market.Run(16);
        var ticket = market.Win(_miner);
        market.Apply(_miner, ticket);
        market.Apply(_miner, new ReplaceKey(
            KeyCertificate.Issue(owner, key.PublicKey, [key.Appoint(owner.PublicKey)], 1, _miner.Key), 0));

        Assert.Equal(paysTwice ? RequestResult.Applied : RequestResult.NoChange, market.Send(_miner, ticket));
        market.Apply(_miner, market.Win(_miner));
    }

    [Fact]
    public void The_average_is_stored_in_the_layout_that_clients_of_level_8_read()
    {
        var old = new TicketPool { Targets = [.. Enumerable.Range(1, 16).Select(static i => (8 * (ulong)i, 7UL))] };
        var pool = old.Aged(TicketTerms.Devnet) with { RecentUnits = 5 };
        foreach (var one in (TicketPool[])[pool, pool.WithCheckpoint(136, TicketTerms.Devnet)])
        {
            var bytes = Canonical.ToArray(one);
            Assert.Equal(Canonical.ToArray(old).Length, bytes.Length);
            Assert.True(Canonical.TryRead<TicketPool>(bytes, out var read));
            Assert.Equal(5UL, read.RecentUnits);
            Assert.Equal(one.Targets, read.Targets);
        }
    }
}
