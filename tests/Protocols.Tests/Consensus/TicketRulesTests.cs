using System.Numerics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>The chain's rules of tickets, and the shares at level 8. <see cref="TestMarket"/> checks the supply in
/// every frame.</summary>
public sealed class TicketRulesTests
{
    /// <summary>What a devnet's frame emits at the floor of 16 TiB.</summary>
    const ulong FrameUnits = 4 * Emission.UnitsPerQuil / 10;

    static readonly TicketTerms Terms = TicketTerms.Devnet;

    readonly TestParty _miner = new(60);
    ulong _counter;

    TestMarket Market { get => field ??= Opened(); set; }

    TicketPool Pool => Market.State.Totals.Tickets!;

    Checkpoint Newest => Market.Head.State.Checkpoints.Last().At;

    [Fact]
    public void The_launch_is_part_of_the_genesis_and_of_its_identity()
    {
        var fair = Market.Chain.Genesis;
        var json = GenesisFile.ToJson(fair);
        var founders = GenesisFile.Parse(json.Replace("\"launch\": \"fair\",", "", StringComparison.Ordinal));

        Assert.Equal(fair.FirstSelector(), GenesisFile.Parse(json).FirstSelector());
        Assert.NotEqual(fair.FirstSelector(), founders.FirstSelector());
        Assert.DoesNotContain("launch", GenesisFile.ToJson(founders), StringComparison.Ordinal);
        Assert.Throws<GenesisException>(() => GenesisFile.Parse(json.Replace("fair", "x", StringComparison.Ordinal)));
        Assert.Throws<GenesisException>(
            () => GenesisFile.Parse(GenesisFile.ToJson(fair with { Level = ChainLevel.Longevity })));
    }

    [Fact]
    public void A_key_without_coins_earns_its_bond_and_makes_an_offer()
    {
        Market.Apply(_miner, Win());

        var escrow = Market.EscrowOf(_miner);
        Assert.Equal(FrameUnits / 10 * 9, escrow.Balance);
        Assert.Equal((escrow.Balance, 1UL, UInt128.Zero), (escrow.Tickets.Units, Pool.Paid, escrow.FeesPaid));
        Market.Apply(_miner, TestMarket.Offer(_miner));
    }

    [Fact]
    public void A_ticket_pays_once_whatever_its_request_or_stamp_and_in_any_order()
    {
        var (first, second) = (Win(), Win());
        Market.Apply(_miner, second);
        var restamped = (first with { Stamp = first.Stamp + 1 }).Stamped(_miner.Key, Terms.StampBits);

        var results = Market.Send([Market.Sign(_miner, first), Market.Sign(_miner, restamped)]);

        Assert.Equal([RequestResult.Applied, RequestResult.NoChange], results);
        Assert.Equal(RequestResult.NoChange, Market.Send(_miner, second));
        Assert.Equal(2UL, Market.EscrowOf(_miner).Tickets.Count);
    }

    [Fact]
    public void A_ticket_expires_with_its_checkpoint_and_is_then_forgotten()
    {
        var (paid, last, late) = (Win(), Win(), Win());
        Market.Apply(_miner, paid);
        Market.RunUntil(() => Market.Head.Number + 1 == last.Checkpoint.Number + TicketTerms.LifeFrames);

        Market.Apply(_miner, last);
        Assert.Equal(RequestResult.TicketExpired, Market.Send(_miner, late));
        Market.Apply(_miner, Win());
        Assert.Single(Market.EscrowOf(_miner).Tickets.Recent);
        Assert.Equal(RequestResult.TicketExpired, Market.Send(_miner, paid));
    }

    [Fact]
    public void A_loser_and_a_ticket_of_another_branch_get_nothing()
    {
        Assert.Equal(RequestResult.TicketAboveTarget, Market.Send(_miner, Try(Newest, wins: false)));
        Assert.Equal(RequestResult.TicketExpired, Market.Send(_miner, Try(Newest with { Selector = default })));
        Assert.Equal(0UL, Pool.Paid);
    }

    [Fact]
    public void Before_the_market_opens_the_members_earn_only_their_fees_and_nobody_can_work_ahead()
    {
        Market = new TestMarket(isOpen: false, isFairLaunch: true, level: ChainLevel.Integrity);
        Market.Run(20);
        var (early, earned) = (Win(), Market.Head.Reward.Provers.Single(IsMember).Units);
        var fees = ConsensusProfile.Mainnet.FeesAt(Market.Head.State);

        Assert.Equal(FrameUnits / LaunchShares.ClosedParts, earned);
        Assert.True(earned > 10 * fees.Of(new Transfer(default, default)));
        Assert.Equal(RequestResult.MarketClosed, Market.Send(_miner, early));
        Assert.Equal(UInt128.Zero, Pool.PotUnits);
        Market.Apply(new TestParty(1), new MarketVote(TestMarket.Bond));
        Assert.Equal(RequestResult.TicketExpired, Market.Send(_miner, early));
        Assert.Equal(FrameUnits / 10, Market.Head.Reward.Provers.Single(IsMember).Units);
    }

    [Fact]
    public void A_deal_from_before_the_opening_gets_no_emission()
    {
        Market = new TestMarket(isOpen: false, isFairLaunch: true, level: ChainLevel.Integrity);
        var (member, account, holder) = (new TestParty(1), Market.Party(0), Market.Party(0));
        Market.Apply(member, TestMarket.Limit(account, holder, 512) with { Price = 0 });
        Market.Apply(holder, Market.Commit(account, holder, 512));
        Market.Apply(member, new MarketVote(TestMarket.Bond));
        var proof = Market.NextProof(account, holder);
        Assert.True(Market.DealOf(account, holder).Challenge!.Pay.EmissionUnits > 0);

        Market.Apply(holder, proof);

        Assert.Equal(UInt128.Zero, Market.EscrowOf(holder).Balance);
    }

    [Theory]
    [InlineData(0, 4, 0, 90)]
    [InlineData(2, 4, 10, 80)]
    [InlineData(16, 4, 80, 10)]
    [InlineData(64, 2, 80, 10)]
    public void Members_get_a_tenth_deals_their_part_of_the_world_and_tickets_the_rest(
        ulong tebibytes, ulong quil, ulong deals, ulong tickets)
    {
        var bytes = tebibytes * MarketTerms.TiB;
        var work = new FrameWork(default, [], bytes, 1) { DealBytes = bytes, Launch = LaunchPhase.Open };
        foreach (var seats in (SeatWork?[])[null, new(128, 128, IsLedByFounder: false)])
        {
            var reward = new ScoreUnitReward(10_000, 1_150_000).Reward(work with { Seats = seats });
            var percent = quil * Emission.UnitsPerQuil / 100;
            Assert.Equal(100 * percent, reward.EmissionUnits);
            Assert.Equal(10 * percent, reward.Provers.Single(IsMember).Units);
            Assert.Equal(deals * percent, reward.Provers.FirstOrDefault(IsDeals)?.Units ?? 0);
            Assert.Equal(tickets * percent, LaunchShares.TicketUnitsIn(reward));
        }
    }

    [Fact]
    public void The_target_halves_with_each_half_life_and_a_winner_stays_one()
    {
        Assert.Equal([Terms.TargetMax, Terms.TargetMax / 2, Terms.TargetMax / 1_024, 1],
            ((ulong[])[0, 128, 1_280, ulong.MaxValue]).Select(Terms.TargetAt));
        var (at, narrow) = (Newest, Terms.TargetAt(16));
        var marginal = Enumerable.Range(0, 1_000).Select(_ => Win()).First(one => !one.Wins(_miner.Key, narrow));

        for (var i = 0; i < 32; i++)
            Market.Step([.. Enumerable.Range(0, TicketTerms.PerFrameMax).Select(_ => Market.Sign(_miner, Try(at)))]);

        Assert.True(Pool.TargetOf(Newest.Number) < narrow);
        Assert.True(Pool.PayUnits(Terms) < FrameUnits / 3);
        Market.Apply(_miner, marginal);
        Market.Run(128);
        Assert.Equal(Terms.TargetMax, Pool.TargetOf(Newest.Number));
    }

    [Fact]
    public void A_leader_takes_four_tickets_past_any_number_of_expired_ones()
    {
        var pool = new RequestPool { Profile = Market.Chain.Genesis.Profile };
        for (var i = 0; i < 306; i++)
            Assert.True(pool.Add(Market.Sign(_miner, i < 300 ? Try(new Checkpoint(0, default)) : Win())));

        Assert.Equal(TicketTerms.PerFrameMax, pool.Cut(Market.Head, FrameLimits.GossipBytesMax).Count);
        Assert.Equal(6, pool.Count);
    }

    [Fact]
    public void A_ticket_needs_a_fair_launch_a_stamp_and_an_output_of_the_right_length()
    {
        var (ticket, founders) = (Win(), new TestMarket(level: ChainLevel.Integrity));
        var unstamped = Enumerable.Range(0, 9).Select(stamp => ticket with { Stamp = (ulong)stamp })
            .First(one => !one.HasStamp(_miner.Key, Terms.StampBits));
        var cut = (ticket with { Output = ticket.Output[..66] }).Stamped(_miner.Key, Terms.StampBits);

        Assert.Equal(FrameReject.None, Check(Market, ticket));
        Assert.All([Check(founders, ticket), Check(Market, unstamped), Check(Market, cut)],
            reject => Assert.Equal(FrameReject.BadRequest, reject));

        FrameReject Check(TestMarket market, Ticket one)
            => market.Chain.Rules.CheckRequest(market.Sign(_miner, one), market.Head);
    }

    [Theory]
    [InlineData(4, 4, 4, FrameReject.None)]
    [InlineData(4, 0, 1, FrameReject.BadVdf)]
    [InlineData(4, 2, 3, FrameReject.BadVdf)]
    [InlineData(5, 5, 0, FrameReject.TooLarge)]
    void A_frame_is_verified_up_to_its_first_forged_ticket(int count, int valid, int checks, FrameReject reject)
    {
        var reel = new TimeReel(Market.Chain.First);
        foreach (var node in Market.Chain.Made)
            reel.Insert(node);
        var judge = new FrameValidator(Market.Chain.Rules, default, reel, Market.Chain.Masters);
        var frame = Market.Chain.Make(
            Market.Head, TestChain.Body(Enumerable.Range(0, count).Select(_ => Market.Sign(_miner, Win()))));
        var (now, asked, verdicts) = (frame.Header.Timestamp, 0, new List<FrameValidated>());

        judge.On(frame, null, isSpared: false, now);
        while (judge.TryTake(out var decision))
        {
            if (decision is CheckProof proof)
                judge.OnProof(proof.HeaderHash, VdfVerdict.Valid, now);
            else if (decision is CheckTicket ticket)
                judge.OnProof(ticket.HeaderHash, VdfVerdict.OfToken(asked++ < valid), now);
            else if (decision is FrameValidated judged)
                verdicts.Add(judged);
        }

        Assert.Equal((checks, reject), (asked, Assert.Single(verdicts).Reject));
        Assert.Equal(reject == FrameReject.None, verdicts[0].Joined);
    }

    [Fact]
    public void Snapshots_pages_and_proved_heads_have_the_tickets()
    {
        var closed = new TestMarket(isOpen: false, isFairLaunch: true, level: ChainLevel.Integrity);
        closed.Run(5);
        Market.Apply(_miner, Win());
        foreach (var head in (FrameNode[])[closed.Head, Market.Head])
        {
            var assembler = new StateAssembler();
            foreach (var page in StatePage.Between(null, head.State, 1))
                assembler.Add(Reread(page));
            Assert.Equal(FrameReject.None, Reread(head).CheckRoots());
            var assembled = assembler.Complete(Reread(StateAssembler.WithoutRecords(head)));
            Assert.Equal(FrameReject.None, assembled.CheckRoots());
        }

        var final = Market.Chain.Made.Single(node => node.Selector == Newest.Selector);
        var proved = new MarketHead(final.Number, default, Reread(final.State.Market.Summary));
        var round = (proved with { Selector = final.Selector }).TicketRound(Terms)!;
        Assert.Equal((Newest, Terms.TargetMax), (round.Checkpoint, round.Target));

        static T Reread<T>(T value) where T : class, ICanonical<T>
            => Canonical.TryRead<T>(Canonical.ToArray(value), out var read) ? read : throw new InvalidDataException();
    }

    [Fact]
    public void One_try_gives_one_draw_and_helps_no_other_try()
    {
        var (vdf, puzzle) = (VdfProfile.Test256, Ticket.PuzzleOf(Newest, _miner.Key, 0));
        using var arithmetic = VdfArithmetics.Auto().Create();
        var cache = new DiscriminantCache();
        var verifier = new WesolowskiVerifier(vdf, arithmetic, cache);
        var output = new WesolowskiProver(vdf, arithmetic).Prove(puzzle.ToArray(), Terms.Squarings);
        Assert.True(verifier.Verify(puzzle.ToArray(), Terms.Squarings, output).IsValid);

        // (a, b + 2a) is the same element as y = (a, b), and (a, -b) is its inverse.
        var half = vdf.FormBytes / 2;
        BigInteger a = Number(0), b = Number(half);
        foreach (var other in (BigInteger[])[b + (2 * a), b - (2 * a), -b])
        {
            byte[] changed = [.. output[..half], .. Encoded(other), .. output[vdf.FormBytes..]];
            Assert.True(verifier.Verify(puzzle.ToArray(), Terms.Squarings, changed).IsInvalid);
        }
        Assert.Equal(output[half..vdf.FormBytes], Encoded(b));

        Bytes32[] others =
        [
            Ticket.PuzzleOf(Newest, _miner.Key, 1), Ticket.PuzzleOf(Newest, default, 0),
            Ticket.PuzzleOf(Newest with { Selector = default }, _miner.Key, 0),
        ];
        Assert.All(others, other => Assert.True(verifier.Verify(other.ToArray(), Terms.Squarings, output).IsInvalid));
        Assert.Equal(4, others.Append(puzzle).DistinctBy(one => cache.Find(vdf, one.ToArray())!.Value.Value).Count());

        var winner = Win();
        byte[] withOtherProof = [.. winner.Output.Span[..66], .. output.AsSpan(0, 66)];
        Assert.True((winner with { Output = withOtherProof }).Wins(_miner.Key, Terms.TargetMax));

        BigInteger Number(int at) => new(output.AsSpan(at, half), isUnsigned: false, isBigEndian: true);

        byte[] Encoded(BigInteger number)
            => [.. Enumerable.Range(1, half).Select(i => (byte)((number >> (8 * (half - i))) & 255))];
    }

    static bool IsDeals(ProverReward prover) => prover.Prover == DealPool.Address;

    static bool IsMember(ProverReward prover) => !IsDeals(prover) && prover.Prover != LaunchShares.TicketsAddress;

    /// <summary>With fees, and a full pot.</summary>
    static TestMarket Opened()
    {
        var market = new TestMarket(chargesFees: true, isFairLaunch: true, level: ChainLevel.Integrity);
        market.Run(24);
        return market;
    }

    Ticket Win() => Try(Newest);

    /// <summary>Its output is invented.</summary>
    Ticket Try(Checkpoint at, bool wins = true)
    {
        while (true)
        {
            var ticket = new Ticket(at, _counter++, new byte[132], 0);
            if (ticket.Wins(_miner.Key, Terms.TargetMax) == wins)
                return ticket.Stamped(_miner.Key, Terms.StampBits);
        }
    }
}
