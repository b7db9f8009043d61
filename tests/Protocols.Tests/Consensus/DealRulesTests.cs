using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class DealRulesTests
{
    readonly TestMarket _market = new();
    readonly TestParty _account, _holder;

    public DealRulesTests() => (_account, _holder) = (_market.Party(), _market.Holder());

    ChainDeal Current => _market.DealOf(_account, _holder);

    Escrow Earnings => _market.EscrowOf(_holder);

    [Fact]
    public void Twice_the_bytes_earn_twice_as_much_under_any_number_of_keys()
    {
        var (half, other) = (_market.Holder(), _market.Holder());
        _market.Store(_account, (_holder, 140), (half, 70), (other, 70));
        for (var period = 0; period < 3; period++)
            _market.Prove(_account, _holder, half, other);
        var (one, two) = (_market.EscrowOf(half), _market.EscrowOf(other));
        Assert.InRange((double)Earnings.EmissionEarned / (double)one.EmissionEarned, 1.999, 2.001);
        Assert.InRange((double)Earnings.RentEarned / (double)one.RentEarned, 1.999, 2.001);
        Assert.True(one.EmissionEarned + two.EmissionEarned <= Earnings.EmissionEarned);
        Assert.Equal(_market.EscrowOf(_account).RentPaid, Earnings.RentEarned + one.RentEarned + two.RentEarned);
    }

    [Fact]
    public void A_holder_without_its_pieces_earns_nothing_and_its_deal_expires()
    {
        _market.Store(_account, (_holder, 4));
        var proof = _market.NextProof(_account, _holder);
        var invented = proof.Samples.Select(one => one with { Proof = one.Proof with { Chunk = new byte[1_024] } });
        Assert.Equal(RequestResult.BadProof, _market.Send(_holder, proof with { Samples = [.. invented] }));
        _market.RunUntil(() => _market.State.Deals.Count == 0);
        Assert.Equal(UInt128.Zero, Earnings.EmissionEarned + Earnings.RentEarned);
        Assert.Equal((UInt128)TestMarket.Wealth, _market.EscrowOf(_account).Available);
        Assert.True(_market.State.Totals.BurnedUnits > _market.State.Totals.PoolUnits);
    }

    [Fact]
    public void Discarding_a_quarter_of_the_pieces_loses_two_thirds_of_the_pay()
    {
        var list = _market.List(100);
        var (content, lost) = (new DealContent(1, list.Root, list.Chunks, (ulong)list.Bytes), list.Take(25).ToList());
        var answered = Enumerable.Range(0, 2_000).Count(i =>
            new DealChallenge(0, ChainHashes.Storage.Of(BitConverter.GetBytes(i)), content, default, false).Answer(
                default, list, (piece, chunk) => lost.Contains(piece) ? null : _market.Open(piece, chunk)) is not null);
        Assert.InRange(answered / 2_000.0, 0.27, 0.36);
    }

    [Fact]
    public void A_proof_pays_once_on_each_branch_and_never_for_a_later_challenge()
    {
        _market.Store(_account, (_holder, 70));
        var proof = _market.NextProof(_account, _holder);
        var (fork, request) = (_market.Head, _market.Sign(_holder, proof));
        Assert.Equal([RequestResult.Applied, RequestResult.NotChallenged],
            _market.Send([request, _market.Sign(_holder, proof)]));
        var paid = Earnings;
        _market.Head = fork;
        Assert.Equal([RequestResult.Applied], _market.Send([request]));
        Assert.Equal([RequestResult.Duplicate], _market.Send([request]));
        var next = _market.NextProof(_account, _holder);
        Assert.Equal(RequestResult.NotChallenged, _market.Send(_holder, proof));
        Assert.Equal(RequestResult.BadProof, _market.Send(_holder, proof with { Seed = next.Seed }));
        Assert.Equal(paid, Earnings);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_deal_that_gets_its_first_content_late_expires_only_if_it_misses_the_challenge(bool answers)
    {
        _market.Apply(_account, TestMarket.Limit(_account, _holder, 4));
        _market.RunUntil(() => Current.IdlePeriods == TestMarket.Terms.IdlePeriodsMax);
        _market.Apply(_holder, _market.Commit(_account, _holder, 4));
        var proof = _market.NextProof(_account, _holder);
        if (answers)
            _market.Apply(_holder, proof);
        _market.RunUntil(() => Current.Challenge!.Seed != proof.Seed);
        Assert.Equal(answers ? DealEnd.None : DealEnd.Expired, Current.End);
    }

    [Fact]
    public void Proofs_that_wait_for_finality_leave_room_for_other_requests()
    {
        _market.Store(_account, (_holder, 4));
        _market.RunUntil(() => Current.Challenge is not null);
        var early = _market.Sign(_holder, _market.Answer(Current));
        var admission = new MarketAdmission(_market.Head, _market.Chain.Rules.Profile);
        for (var i = 0; i < 300; i++)
            Assert.Null(admission.Try(early));
        Assert.Equal(RequestResult.Applied, admission.Try(_market.Sign(_holder, new WithdrawEscrow(1, 0))));
    }

    [Fact]
    public void A_missed_period_is_not_paid_later()
    {
        _market.Store(_account, (_holder, 4));
        var missed = _market.NextProof(_account, _holder);
        _market.RunUntil(() => Current.Challenge!.Seed != missed.Seed);
        _market.Prove(_account, _holder);
        Assert.Equal(RentOfPeriod(4), Earnings.RentEarned);
    }

    [Fact]
    public void Only_final_periods_are_paid_and_deals_outlast_a_loss_of_finality()
    {
        _market.Store(_account, (_holder, 4));
        _market.RunUntil(() => Current.Challenge is not null);
        _market.HasFinality = false;
        var challenged = Current;
        Assert.Equal(RequestResult.NotFinal, _market.Send(_holder, _market.Answer(Current)));
        _market.Run(2 * TestMarket.Term);
        Assert.Equal(challenged, Current);
    }

    [Fact]
    public void Shrinking_before_the_challenge_forfeits_the_pay_for_what_was_removed()
    {
        _market.Store(_account, (_holder, 70));
        _market.Run(TestMarket.Period / 2);
        _market.Apply(_holder, _market.Commit(_account, _holder, 1));
        _market.Prove(_account, _holder);
        Assert.InRange(Earnings.RentEarned, UInt128.One, RentOfPeriod(1));
        Assert.True(_market.State.Totals.BurnedUnits > Earnings.EmissionEarned);
    }

    [Fact]
    public void A_larger_list_changes_neither_the_open_challenge_nor_the_limit()
    {
        _market.Store(_account, (_holder, 4));
        var proof = _market.NextProof(_account, _holder);
        _market.Apply(_holder, _market.Commit(_account, _holder, 40));
        _market.Apply(_holder, proof);
        var first = Earnings.RentEarned;
        _market.Prove(_account, _holder);
        Assert.Equal(RentOfPeriod(4), Earnings.RentEarned - first);
    }

    [Fact]
    public void An_account_that_ends_a_deal_and_withdraws_still_pays_what_it_owes()
    {
        _market.Store(_account, (_holder, 4));
        _market.RunUntil(() => Current.Challenge is not null);
        _market.Apply(_account, new EndDeal(_account.Key, _holder.Key, 0, Current.OpenedAt));
        var owed = TestMarket.Terms.Rent(Current.Challenge!.Pay.ByteFrames + Current.Accrued.ByteFrames, Current.Price);
        _market.Apply(_account, new WithdrawEscrow(_market.EscrowOf(_account).Available, 0));
        _market.Prove(_account, _holder);
        _market.Prove(_account, _holder);
        _market.RunUntil(() => _market.State.Deals.Count == 0);
        Assert.Equal(owed, Earnings.RentEarned);
    }

    [Fact]
    public void Rent_that_the_escrow_lacks_stays_owed_until_it_is_funded()
    {
        _market.Store(_account, (_holder, 4));
        _market.Apply(_account, new WithdrawEscrow(_market.EscrowOf(_account).Available, 0));
        for (var period = 0; period < 5; period++)
            _market.Prove(_account, _holder);
        var (arrears, earned) = (Current.Arrears, Earnings.RentEarned);
        Assert.True(arrears > 0 && Current.ArrearsSince > 0);
        _market.Apply(_account, new FundEscrow(_market.GiveCoin(_account, TestMarket.Wealth), _account.Address));
        _market.Prove(_account, _holder);
        Assert.Equal(earned + arrears + RentOfPeriod(4), Earnings.RentEarned);
        Assert.Equal((UInt128.Zero, 0UL), (Current.Arrears, Current.ArrearsSince));
    }

    [Fact]
    public void Only_the_account_at_its_newest_epoch_sets_the_terms()
    {
        var (set, stranger) = (TestMarket.Limit(_account, _holder, 4), _market.Party());
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(_holder, set));
        Assert.Equal(RequestResult.NoOffer, _market.Send(_account, set with { Holder = stranger.Key }));
        Assert.Equal(RequestResult.WrongPrice, _market.Send(_account, set with { Price = set.Price - 1 }));
        _market.Apply(_account, set);
        Assert.Equal(RequestResult.WrongPrice, _market.Send(_account, set with { Price = set.Price + 1 }));
        _market.Apply(_account, set with { Epoch = 1 });
        var end = new EndDeal(_account.Key, _holder.Key, 0, Current.OpenedAt);
        Assert.Equal(RequestResult.Superseded, _market.Send(_account, end));
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(stranger, end));
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(_account, _market.Commit(_account, _holder, 1)));
    }

    [Fact]
    public void Manifests_need_the_signature_of_the_account_and_are_limited_in_each_period()
    {
        _market.Store(_account, (_holder, 1));
        var forged = _market.Sign(
            _holder, _market.Commit(_account, _holder, 2) with { AccountSignature = new byte[64] });
        Assert.Equal(FrameReject.BadRequest, _market.Chain.Rules.CheckRequest(forged, _market.Head));
        var results = _market.Send([.. Enumerable.Range(0, MarketTerms.CommitsPerPeriodMax)
            .Select(_ => _market.Sign(_holder, _market.Commit(_account, _holder, 1)))]);
        Assert.Equal((RequestResult.Applied, RequestResult.LimitReached), (results[^2], results[^1]));
    }

    [Fact]
    public void A_frame_takes_sixteen_turns_however_many_deals_are_due()
    {
        var state = Enumerable.Range(0, 1_600).Select(i => ChainHashes.Storage.Of(BitConverter.GetBytes(i))).Aggregate(
            MarketState.None, (all, key) => all.With(new ChainDeal(key, _holder.Key, 0, 0, 0), TestMarket.Terms));
        for (var frame = 1; frame <= 100; frame++)
        {
            state = DealTurns.Take(state, TestMarket.Terms, (ulong)frame, (ulong)frame, default);
            Assert.Equal(16 * frame, state.Deals.Count(deal => deal.IdlePeriods == 1));
        }
    }

    [Theory]
    [InlineData(4UL << 20, 50UL)]
    [InlineData(1UL << 50, 80UL)]
    public void The_pool_scores_by_its_bytes_up_to_four_times_the_members(ulong bytes, ulong percent)
    {
        var work = new FrameWork(_account.Address, [], 0, 1) { DealBytes = bytes };
        var reward = new ScoreUnitReward(1_000, 160_000).Reward(work);
        var pool = reward.Provers.Single(one => one.Prover == DealPool.Address);
        Assert.Equal(reward.EmissionUnits * percent / 100, pool.Units);
    }

    static UInt128 RentOfPeriod(ulong pieces)
        => pieces * TestMarket.PieceBytes * 1_000 * TestMarket.Period / TestMarket.Term;
}
