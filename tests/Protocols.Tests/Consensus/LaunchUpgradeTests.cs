using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>A fair launch at level 8, with a miner and a deal that earns emission, and its upgrade.</summary>
public sealed class LaunchUpgradeTests
{
    readonly TestMarket _market = new(chargesFees: true, level: ChainLevel.Integrity, isFairLaunch: true);
    readonly TestParty _account, _holder;

    public LaunchUpgradeTests()
    {
        (_account, _holder) = (_market.Party(), _market.Holder());
        _market.Store(_account, (_holder, 256));
        _market.Prove(_account, _holder);
        _market.Apply(_holder, _market.Win(_holder));
    }

    /// <summary>The selector covers the roots of all frames. It was computed with the rules of 0.7.0.</summary>
    [Fact]
    public void It_keeps_its_roots()
        => Assert.StartsWith("064aa946f4f0adf226da8101eb08d3ce", $"{_market.Head.Selector}", StringComparison.Ordinal);

    [Fact]
    public void Level_9_pays_what_its_deal_had_accrued_and_then_only_rent()
    {
        var vote = _market.Chain.Wish(MemberRequestKind.Level, new TestParty(1).Key, _market.Head.Number,
            ChainLevel.Encode(ChainLevel.Defaults));
        _market.Complete = body => body with { Members = _market.Chain.Rules.Members.Cut(_market.Head, [vote]) };
        _market.RunUntil(() => _market.Head.State.Level == ChainLevel.Defaults);
        // The last frames of level 8 are still to be executed.
        _market.Run(4);
        var (owed, upgraded) = (_market.State.Totals.PoolUnits, _market.EscrowOf(_holder));
        Assert.True(owed > 1_000);

        _market.Prove(_account, _holder);
        _market.Prove(_account, _holder);
        var paid = _market.EscrowOf(_holder);
        // Each accrual rounds down by less than a unit.
        Assert.InRange(paid.EmissionEarned - upgraded.EmissionEarned, owed - 8, owed);

        _market.Prove(_account, _holder);
        Assert.Equal(paid.EmissionEarned, _market.EscrowOf(_holder).EmissionEarned);
        Assert.True(_market.EscrowOf(_holder).RentEarned > paid.RentEarned);
    }
}
