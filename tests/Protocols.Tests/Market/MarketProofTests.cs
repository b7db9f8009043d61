using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Market;

public sealed class MarketProofTests
{
    readonly TestMarket _market = new(chargesFees: true);
    readonly TestParty _account, _other, _holder, _second;

    public MarketProofTests()
    {
        (_account, _other, _holder, _second) = (_market.Party(), _market.Party(), _market.Holder(), _market.Holder());
        _market.Store(_account, (_holder, 2), (_second, 2));
        _market.Store(_other, (_holder, 1));
        _market.GiveCoin(_account, 100_000);
        _market.Run(1);
    }

    Genesis Genesis => _market.Chain.Genesis;

    [Fact]
    public void Each_party_reads_its_own_records_and_absence_is_proved()
    {
        var account = PositionOf(MarketQuery.OfAccount(_account.Key));
        Assert.Equal(_market.EscrowOf(_account), account.Escrow);
        Assert.Equal([_account.Key, _account.Key], account.Deals.Select(deal => deal.Account));
        Assert.Single(account.Coins);

        var holder = PositionOf(MarketQuery.OfHolder(_second.Key, [_account.Key, _other.Key]));
        Assert.Equal(TestMarket.Offer(_second), holder.Offer);
        Assert.Equal(_account.Key, Assert.Single(holder.Deals).Account);

        var stranger = new TestParty(9);
        Assert.Equal(new Escrow(stranger.Address), PositionOf(MarketQuery.OfHolder(stranger.Key, [])).Escrow);
    }

    [Fact]
    public void A_node_can_neither_hide_records_nor_answer_with_an_old_frame()
    {
        var query = MarketQuery.OfAccount(_account.Key);
        var answer = AnswerTo(query);
        var (first, proof) = _market.State.Deals.ProveRange(query.Deals[0], 1);
        var empty = AnswerTo(MarketQuery.OfAccount(new TestParty(9).Key));

        Assert.NotNull(Fault(query, answer with { Deals = [new ProvedRange<ChainDeal>(first, proof)] }));
        Assert.NotNull(Fault(query, answer with { Deals = [answer.Deals[0] with { Records = first }] }));
        Assert.NotNull(Fault(query, answer with { Deals = [] }));
        Assert.NotNull(Fault(query, answer with { Deals = empty.Deals }));
        Assert.NotNull(Fault(query, answer with { Escrows = empty.Escrows }));
        Assert.Contains("outdated", Fault(query, answer, TimeSpan.FromHours(1)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_mutated_answer_is_refused_or_says_the_same()
    {
        var query = MarketQuery.OfAccount(_account.Key) with { Offers = [MapKeys.All] };
        var original = AnswerTo(query);
        foreach (var bytes in Mutations.Of(Canonical.ToArray(original)))
        {
            if (Canonical.TryRead<MarketAnswer>(bytes, out var answer) && Fault(query, answer) is null)
                Assert.Equal(FactsOf(original), FactsOf(answer));
        }

        object[] FactsOf(MarketAnswer one)
        {
            var (head, escrow, _, deals, coins) = one.ToPosition(_account.Address);
            return [head.Frame, head.Time, head.Summary.Root, escrow, .. deals, .. coins, .. one.ToOffers().Offers];
        }
    }

    [Fact]
    public void A_mutated_query_is_refused_or_canonical_and_answered()
    {
        var final = Final();
        foreach (var bytes in Mutations.Of(MarketWire.Encode(MarketQuery.OfHolder(_holder.Key, [_other.Key]))))
        {
            Assert.Matches("^[ -~]{1,200}$", MarketWire.ReasonOf(bytes));
            if (MarketWire.ReadCall(bytes) is not MarketQuery query)
                continue;
            Assert.Equal(bytes, MarketWire.Encode(query));
            Assert.True(Canonical.TryRead<MarketAnswer>(final.Respond(query).AsSpan(1), out _));
        }
    }

    [Fact]
    public void Visitors_submit_coin_requests_only_if_they_own_a_coin()
    {
        Assert.True(Final().Admits(_market.Sign(_account, new Transfer(default, default))));
        Assert.False(Final().Admits(_market.Sign(_other, new Transfer(default, default))));
        Assert.False(Final().Admits(_market.Sign(_account, new MarketVote(1)) with { Kind = 5 }));
    }

    [Theory]
    [InlineData(30_000, 0, "Split Transfer")]
    [InlineData(500_000, 0, "WithdrawEscrow Transfer")]
    [InlineData(500_000, TestMarket.Wealth - 450_000, "WithdrawEscrow Merge Split Transfer")]
    [InlineData(500_000, TestMarket.Wealth, "")]
    public void A_payment_takes_from_the_escrow_what_the_coins_lack(ulong units, ulong keep, string expected)
    {
        var (state, payee, kinds) = (_market.Head.State, TestChain.Fill(7), new List<RequestKind>());
        var (profile, head) = (Genesis.Profile, new MarketHead(0, default, state.Market.Summary));
        var coins = new CoinRules(state, _market.Head.Number, profile.FeesAt(state));
        var rules = new MarketRules(state, _market.Head.Number, profile, coins);
        while (!kinds.Contains(RequestKind.Transfer) && Next() is { } step)
        {
            var request = step.ToRequest(Genesis.Filter, 0, 0, _account.Key);
            Assert.Equal(RequestResult.Applied, Execute(request));
            Assert.NotEqual(RequestResult.Applied, Execute(request with { Expires = 1 }));
            kinds.Add(step.Body.Kind);
        }

        Assert.Equal(expected, string.Join(' ', kinds));
        Assert.Equal(kinds.Count > 0, coins.Coins.Any(coin => coin.Owner == payee && coin.Amount == units));

        RequestResult Execute(Request one)
            => IMarketRequest.IsKind(one.Kind) ? rules.Execute(one) : coins.Execute(one, one.RequestHash());

        PricedRequest? Next() => new CoinStatement(head, rules.Market.EscrowOf(_account.Key), [.. coins.Coins])
            .ToFunds(profile, keep).Next(payee, units);
    }

    /// <summary>Finalizes the next checkpoint.</summary>
    FinalMarket Final()
    {
        _market.RunUntil(() => _market.Head.Number % 8 == 0);
        var head = _market.Head;
        var voters = new VoterSet(Genesis, SignatureScheme.Ed25519, Voter.Of(head.State.Ring));
        var certificate = voters.Certify([.. voters.Addresses.Select(voter => new Vote(
            Genesis.Filter, new(head.Number, head.Selector), new(head.Number + 8, Bytes32.Zero), voter, default)
            .Signed(_market.Chain.SeedOf(voter)))])!;
        return new FinalMarket(certificate, head.Header, head.State, VoterTrail.None);
    }

    MarketAnswer AnswerTo(MarketQuery query)
    {
        Assert.True(Canonical.TryRead<MarketAnswer>(Final().Respond(query).AsSpan(1), out var answer));
        Assert.Null(Fault(query, answer));
        return answer;
    }

    MarketPosition PositionOf(MarketQuery query) => AnswerTo(query).ToPosition(query.CoinOwner);

    string? Fault(MarketQuery query, MarketAnswer answer, TimeSpan later = default)
        => new MarketChecker(SignatureScheme.Ed25519, header => header.HeaderHash() == _market.Head.Header.HeaderHash())
            .Fault(Genesis, query, answer, _market.Head.Header.Timestamp + later);
}
