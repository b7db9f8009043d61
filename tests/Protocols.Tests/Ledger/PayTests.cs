using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Ledger;

/// <summary>The request <see cref="Pay"/>, the fees for new coins, and the plans that a wallet makes with them.
/// </summary>
public sealed class PayTests
{
    static readonly TestParty Payer = new(100), Payee = new(101);
    static readonly Fees Old = ConsensusProfile.Mainnet.FeesAt(0, ChainLevel.Longevity),
        New = ConsensusProfile.Mainnet.FeesAt(0, ChainLevel.Integrity);

    [Fact]
    public void A_payment_is_applied_whole_or_not_at_all()
    {
        var market = new TestMarket(isOpen: false, level: ChainLevel.Integrity);
        Bytes32[] coins = [market.GiveCoin(Payer, 5), market.GiveCoin(Payer, 7)];
        var foreign = market.GiveCoin(Payee, 1);

        Assert.Equal(RequestResult.BadSum, Send(coins, 11));
        Assert.Equal(RequestResult.BadSum, Send(coins, 12, 1));
        Assert.Equal(RequestResult.BadSum, Send(coins, 13, UInt128.MaxValue));
        Assert.Equal(RequestResult.NotOwner, Send([.. coins, foreign], 13));
        Assert.Equal(RequestResult.Applied, Send(coins, 4, 4, 4));
        Assert.Equal(RequestResult.UnknownCoin, Send(coins, 12));
        Assert.Equal([1, 4, 4, 4], market.Head.State.Coins.Select(coin => (int)coin.Amount).Order());

        RequestResult Send(Bytes32[] inputs, params UInt128[] amounts)
            => market.Send(Payer, new Pay(inputs, [.. amounts.Select(one => new PayOutput(Payee.Address, one))]));
    }

    [Theory]
    [InlineData(ChainLevel.Integrity, 100, 100, 1, true)]
    [InlineData(ChainLevel.Longevity, 1, 1, 1, false)]
    [InlineData(ChainLevel.Integrity, 101, 1, 1, false)]
    [InlineData(ChainLevel.Integrity, 1, 101, 1, false)]
    [InlineData(ChainLevel.Integrity, 0, 1, 1, false)]
    [InlineData(ChainLevel.Integrity, 1, 0, 1, false)]
    [InlineData(ChainLevel.Integrity, 1, 1, 0, false)]
    public void A_frame_takes_only_a_well_formed_payment_and_only_from_its_level(
        int level, int inputs, int outputs, ulong units, bool isValid)
    {
        var market = new TestMarket(isOpen: false, level: level);
        var pay = new Pay([.. Enumerable.Range(0, inputs).Select(i => TestChain.Fill((byte)i))],
            [.. Enumerable.Repeat(new PayOutput(Payee.Address, units), outputs)]);

        Assert.Equal(
            isValid, market.Chain.Rules.CheckRequest(market.Sign(Payer, pay), market.Head) == FrameReject.None);
        Assert.False((pay with { Inputs = [default, default] }).IsWellFormed);
    }

    [Fact]
    public void From_its_level_each_coin_beyond_the_inputs_counts_as_a_kibibyte()
    {
        var (old, fees) = (Old with { WorldStateBytes = 1UL << 50 }, New with { WorldStateBytes = 1UL << 50 });
        var split = new Split(default, new UInt128[100]);

        Assert.Equal(old.Of(split) + (99 * 1_024), fees.Of(split));
        Assert.Equal(fees.Of(split), fees.Of(new PricedRequest(split).ToRequest(default, 0, 0, default)));
        Assert.Equal((UInt128)(197 + 8 + 32 + 96 + 1_024), fees.Of(new Pay([default], new PayOutput[2])));
        Assert.Equal((UInt128)(197 + 8 + 96 + 96), fees.Of(new Pay(new Bytes32[3], new PayOutput[2])));
    }

    [Fact]
    public void A_split_with_the_fee_of_an_older_program_is_refused_with_the_reason()
    {
        var market = new TestMarket(isOpen: false, chargesFees: true, level: ChainLevel.Integrity);
        var (coin, rules) = (market.GiveCoin(Payer, 1_000_000), market.Chain.Rules);
        var split = new Split(coin, [1, 2]);
        var fee = (rules.Profile.FeesAt(market.Head.State) with { CountsCoins = false }).Of(split);
        var request = new PricedRequest(split, coin, fee).ToRequest(default, 0, 9, Payer.Key);

        Assert.False(rules.IsPaidFor(request, market.Head));
        Assert.Matches("^[ -~]{0,150}upgrade[ -~]{0,50}$", rules.ExplainUnpaid(request, market.Head));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_payment_costs_what_was_quoted_and_one_of_everything_leaves_nothing(bool canPay)
    {
        for (var seed = 0; seed < 24; seed++)
        {
            var (random, fees) = (new Random(seed), canPay ? New : Old);
            var coins = Enumerable.Range(0, seed % 3 == 0 ? 250 : random.Next(1, 5))
                .Select(i => Coin.Of(default, (uint)i, (uint)random.Next(1_000_000, 9_000_000), Payer.Address, 0))
                .Aggregate(CoinRules.None, (all, one) => all.With(one.Id, one));
            var (whole, state) = (Funds.Sum(coins), ChainState.First(ProverRing.Of(Array.Empty<Member>())));
            var rules = new CoinRules(state.With(0, state.Shards, state.Ring, state.Scores, [], coins), 1, fees);
            UInt128? units = seed % 2 == 0 ? null : whole * (uint)random.Next(1, 9) / 10;
            var quote = Own().Quote(Payee.Address, units)!;

            while (!rules.Coins.Any(coin => coin.Owner == Payee.Address))
            {
                var steps = units is { } some ? [Own().Next(Payee.Address, some)!] : Own().NextOfAll(Payee.Address);
                Assert.NotEmpty(steps);
                foreach (var request in steps.Select(step => step.ToRequest(default, 0, 0, Payer.Key)))
                    Assert.Equal(RequestResult.Applied, rules.Execute(request, request.RequestHash()));
            }

            Assert.Equal(units ?? whole - quote.Fee, rules.Coins.Single(coin => coin.Owner == Payee.Address).Amount);
            Assert.Equal(whole - quote.Units - quote.Fee, Own().CoinUnits);
            Assert.Null(Own().Quote(Payee.Address, UInt128.MaxValue));

            Funds Own() => new(Payer.Address, [.. rules.Coins.Where(coin => coin.Owner == Payer.Address)], fees)
            { CanPay = canPay };
        }
    }
}
