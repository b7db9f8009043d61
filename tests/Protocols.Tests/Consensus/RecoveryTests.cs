using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class RecoveryTests
{
    readonly Genesis _genesis = new TestChain(4).Genesis;

    [Fact]
    public void What_is_written_is_read()
    {
        var recovery = new Recovery(_genesis.Filter, 700, [.. _genesis.MemberKeys.Take(2)]);
        var read = Recovery.Parse(recovery.ToJson(), _genesis);
        Assert.Equal((700UL, _genesis.Filter), (read.From, read.Filter));
        Assert.Equal(recovery.MemberKeys, read.MemberKeys);
    }

    [Fact]
    public void A_second_recovery_leaves_the_first_in_force()
    {
        var chain = new TestChain(4, recovery: 6);
        var genesis = chain.Genesis;
        var second = Recovery.After(genesis.Recovery, genesis.Filter, 12, [genesis.MemberKeys[0]]);
        genesis.Adopt(Recovery.Parse(second.ToJson(), genesis), head: 0);
        for (var head = chain.First; head.Number < 14;)
        {
            chain.Pulse();
            head = chain.Extend(head, FrameBody.Empty);
            Assert.Equal(head.Number < 6 ? 4 : head.Number < 12 ? 2 : 1, head.State.Ring.Active(default).Count);
        }
    }

    [Theory]
    [InlineData(2, 0, "Join")]
    [InlineData(4, 1, "Join")]
    [InlineData(3, 1, "Recover")]
    [InlineData(2, 1, "Restore")]
    [InlineData(4, 2, "Restore")]
    public void A_replacement_evicts_only_if_finality_has_stopped_and_a_majority_is_left(int all, int lost, string step)
        => Assert.Equal(
            step, $"{ReplacementPlan.Of([.. _genesis.MemberKeys.Take(all)], _genesis.MemberKeys.Take(lost)).Step}");

    [Theory]
    [InlineData(4, 1, 1, false, "Recover")]
    [InlineData(4, 1, 0, true, "Recover")]
    [InlineData(7, 1, 1, false, "Join")]
    [InlineData(7, 1, 2, false, "Recover")]
    [InlineData(3, 0, 1, true, "Join")]
    public void A_replacement_does_not_count_on_the_votes_of_learners(
        int all, int lost, int learners, bool isStalled, string step)
    {
        var keys = Enumerable.Range(1, all).Select(i => new Bytes32([(byte)i, .. new byte[31]])).ToArray();
        var plan = ReplacementPlan.Of(keys, keys[..lost], keys[^learners..], isStalled);
        Assert.Equal((step, all - lost), ($"{plan.Step}", plan.Survivors.Count));
    }

    [Theory]
    [InlineData("{", "not valid JSON")]
    [InlineData("[]", "format must be")]
    [InlineData("{\"format\":\"quilactors-recovery/2\"}", "format must be")]
    [InlineData("{\"format\":\"quilactors-recovery/1\",\"filter\":\"00\"}", "another network")]
    [InlineData("{\"format\":\"quilactors-recovery/1\",\"filter\":FILTER}", "from must be")]
    [InlineData("{\"format\":\"quilactors-recovery/1\",\"filter\":FILTER,\"from\":5}", "members must list")]
    [InlineData("{\"format\":\"quilactors-recovery/1\",\"filter\":FILTER,\"from\":5,\"members\":[7]}", "members[0]")]
    public void Anything_else_is_refused_by_its_reason(string text, string reason)
    {
        var fault = Assert.Throws<GenesisException>(
            () => Recovery.Parse(text.Replace("FILTER", $"\"{_genesis.Filter}\""), _genesis));
        Assert.Contains(reason, fault.Message, StringComparison.Ordinal);
    }
}
