using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>What the profile mainnet has and devnet has not: fees, a difficulty that follows the time, rare challenges.
/// </summary>
public sealed class MainnetTests
{
    static readonly ConsensusProfile Mainnet = ConsensusProfile.Mainnet;
    static readonly Fees Fees = new(Mainnet.EmissionDifficulty, 0);

    readonly TestChain _chain = new(profile: Mainnet with { VdfOutputBytes = 132 });

    Bytes32 Payer => _chain.Addresses[0];

    Request Signed(PricedRequest priced, ulong nonce = 0)
        => priced.ToRequest(_chain.Genesis.Filter, nonce, 100, _chain.KeyOf(Payer)).Signed(_chain.SeedOf(Payer));

    ChainState Having(IEnumerable<Coin> coins)
    {
        var first = _chain.First.State;
        return first.With(0, first.Shards, first.Ring, first.Scores, first.Seen,
            coins.Aggregate(CoinRules.None, static (map, coin) => map.With(coin.Id, coin)));
    }

    (RequestResult Result, Coin[] Coins) Execute(PricedRequest priced, Coin[] coins, Fees fees)
    {
        var (rules, request) = (new CoinRules(Having(coins), 1, fees), Signed(priced));
        return (rules.Execute(request, request.RequestHash()), [.. rules.Coins]);
    }

    static long Sum(IEnumerable<Coin> coins) => coins.Sum(static coin => (long)coin.Amount);

    [Fact]
    public void Its_constants_fit_each_other_and_its_genesis_reads_back()
    {
        Assert.True(VdfProfile.TryFind(Mainnet.VdfProfile, out var vdf));
        Assert.Equal((vdf.ProofBytes, vdf.DifficultyMax), (Mainnet.VdfOutputBytes, Mainnet.AdjustedDifficultyMax));
        Assert.All<ulong>([50_000, vdf.DifficultyMax, Mainnet.EmissionDifficulty],
            difficulty => Assert.Equal(1, Emission.Generation(difficulty)));
        foreach (var profile in ConsensusProfile.All.Append(Mainnet with { IndexSteps = 4 }))
        {
            Assert.Equal(7 * TimeSpan.MillisecondsPerDay, (long)profile.TimelockFrames * profile.SlotMilliseconds);
            var file = GenesisFile.ToJson(_chain.Genesis with { Profile = profile });
            Assert.Equal(profile, GenesisFile.Parse(file).Profile);
        }
    }

    [Theory]
    [InlineData(0, 923)]
    [InlineData(1UL << 40, 261)]
    public void A_transfer_costs_the_baseline_and_at_least_a_unit_a_byte(ulong world, ulong units)
        => Assert.Equal(units, (Fees with { WorldStateBytes = world }).Of(new Transfer(default, default)));

    [Fact]
    public void One_unit_too_little_does_nothing_and_the_change_of_enough_stands_for_the_coin()
    {
        Coin[] coins = [Coin.Of(default, 0, 10_000, Payer, 0)];
        var priced = Payment.Priced(new Transfer(coins[0].Id, TestChain.Fill(9)), coins, Fees)!;
        var (result, after) = Execute(priced with { Fee = priced.Fee - 1 }, coins, Fees);
        Assert.Equal((RequestResult.FeeTooLow, coins[0]), (result, after.Single()));
        var given = Execute(priced, coins, Fees).Coins.Single();
        Assert.Equal((10_000 - priced.Fee, TestChain.Fill(9)), (given.Amount, given.Owner));
        // Journals of a devnet may have such a request.
        Assert.Equal(RequestResult.CoinLocked, Execute(priced, coins, default).Result);
        var split = Payment.Priced(new Split(coins[0].Id, [1, 9_999]), coins, Fees)!;
        Assert.Equal([1, 9_999 - (int)split.Fee],
            Execute(split, coins, Fees).Coins.Select(coin => (int)coin.Amount).Order());
    }

    [Fact]
    public void Any_coins_pay_the_exact_amount_and_lose_only_the_fees() => Assert.All(Enumerable.Range(0, 60), seed =>
    {
        var (random, payee) = (new Random(seed), TestChain.Fill(9));
        Coin[] coins = [.. Enumerable.Range(0, random.Next(1, seed % 2 == 0 ? 4 : 250)).Select(
            i => Coin.Of(default, (uint)i, (ulong)random.Next(20_000, 200_000), Payer, 0))];
        var (left, units) = (Sum(coins), (ulong)random.NextInt64(1, Sum(coins) * 9 / 10));
        Assert.Null(Payment.Next(coins, (ulong)left, payee, Fees));
        Assert.Null(Payment.Next(coins, UInt128.MaxValue, payee, Fees));
        for (var steps = 0; coins.All(coin => coin.Owner == Payer); steps++)
        {
            Assert.InRange(steps, 0, 5);
            var step = Payment.Next(coins, units, payee, Fees)!;
            (var result, coins) = Execute(step, coins, Fees);
            Assert.Equal((RequestResult.Applied, left -= (long)step.Fee), (result, Sum(coins)));
        }
        Assert.Equal(units, coins.Single(coin => coin.Owner == payee).Amount);
    });

    [Fact]
    public void What_cannot_pay_is_not_passed_on_and_has_no_effect_in_a_frame()
    {
        var commit = new PcasCommit(default, default);
        Request[] unpaid = [Signed(new(commit)), Signed(new(commit, TestChain.Fill(1), 1_000_000))];
        Assert.All(unpaid, request => Assert.False(_chain.Rules.IsPaidFor(request, _chain.First)));
        var entry = _chain.Request(_chain.Update(1, 0, 1), 50);
        Assert.True(_chain.Rules.IsPaidFor(entry, _chain.First));
        Assert.False(_chain.Rules.IsPaidFor(entry with { PublicKey = TestChain.Fill(1) }, _chain.First));
        var head = _chain.Run(_chain.Extend(_chain.First, TestChain.Body(unpaid)), 4);
        Assert.Equal([RequestResult.FeeTooLow, RequestResult.FeeTooLow], head.Executed.Select(one => one.Result));
        Assert.True(head.State.Successions.IsEmpty);
    }

    [Fact]
    public void A_full_pool_keeps_entries_and_the_highest_fees_and_few_for_one_coin()
    {
        Request Offer(byte coin, ulong fee) => Signed(new(new Transfer(default, default), TestChain.Fill(coin), fee));
        var pool = new RequestPool(3, chargesFees: true);
        Assert.All([_chain.Request(_chain.Update(1, 0, 1), 50), Offer(1, 7), Offer(2, 5), Offer(3, 9)],
            request => Assert.True(pool.Add(request)));
        Assert.False(pool.Add(Offer(4, 6)));
        Assert.Equal([7, 9, 0], pool.All.Select(request => (int)request.Fee));
        Assert.Equal(9, (int)pool.Cut(_chain.First, 261).Single().Fee);
        pool = new RequestPool(chargesFees: true);
        Assert.Equal(RequestPool.PerCoinMax, Enumerable.Range(1, 9).Count(fee => pool.Add(Offer(1, (ulong)fee))));
    }

    [Fact]
    public void Early_frames_raise_the_difficulty_late_ones_lower_it_and_no_other_counts()
    {
        var first = _chain.Extend(_chain.First);
        Assert.Equal(Mainnet.DataDifficulty, first.Header.Difficulty);
        var second = _chain.Make(first).Header;
        Assert.True(second.Difficulty > Mainnet.DataDifficulty);
        Assert.Equal(FrameReject.WrongDifficulty, _chain.Rules.CheckHeader(
            first, second with { Difficulty = Mainnet.DataDifficulty }, _chain.Masters, second.Timestamp).Reject);
        Assert.Equal(Mainnet.DataDifficulty / 2, _chain.Genesis.DifficultyBehind(
            first.Header with { TimestampMs = TestChain.GenesisMs + 10_000 + 7_200_000 }));
        Assert.Equal(10_000_000U, _chain.Genesis.DifficultyBehind(first.Header with { Number = 100_000 }));
    }

    [Fact]
    public void A_shard_is_challenged_by_one_frame_in_sixteen_and_no_other_takes_an_answer()
    {
        _chain.Run(_chain.WithEntry(8), 32);
        var frames = _chain.Made.TakeLast(32).ToLookup(node => WorkRules.Challenges(node, Mainnet).Any());
        Assert.Equal(2, frames[true].Count());
        foreach (var group in frames)
        {
            Assert.All(group, node => Assert.Equal(group.Key ? WorkReject.None : WorkReject.NotAssigned,
                WorkRules.Check(_chain.Prove(node, Payer), node, Mainnet)));
        }
    }
}
