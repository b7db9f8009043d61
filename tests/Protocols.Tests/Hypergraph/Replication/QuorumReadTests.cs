using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph.Replication;

public sealed class QuorumReadTests
{
    /// <summary>One letter for each replica, the reader first: trusted, learner, stale after membership changes, in
    /// another view, forked, or silent (-).</summary>
    [Theory]
    [InlineData("tt-", true)]
    [InlineData("lt-", false)]
    [InlineData("tl-", false)]
    [InlineData("lll", true)]
    [InlineData("lttt-", true)]
    [InlineData("ss-", false)]
    [InlineData("st-", true)]
    [InlineData("tvv", false)]
    [InlineData("tf-", false)]
    public void A_quorum_is_a_majority_of_trusted_replicas_or_all_replicas(string replicas, bool isReached)
    {
        Bytes32[] members = [.. replicas.Select(static (_, index) => Samples.Bytes((byte)index))];
        var read = new QuorumRead(members[0], StateOf(replicas[0])!, members);
        for (var i = 1; i < members.Length; i++)
            read.OnAnswer(members[i], StateOf(replicas[i]));
        Assert.Equal((isReached, !isReached), (read.IsReached, read.HasFailed));
    }

    [Fact]
    public void A_paused_node_counts_itself_neither_in_reads_nor_in_writes()
    {
        Bytes32[] members = [Samples.Bytes(1), Samples.Bytes(2)];
        var read = new QuorumRead(Samples.Bytes(3), StateOf('t')!, members);
        var links = new AppendLinks { IsMember = false };
        links.SetPeers(members);
        links.OnJournalled(1);
        links.Wait(1, 1, default);
        foreach (var member in members)
        {
            links.OnHolds(member, 1);
            Assert.Equal(member == members[^1], links.TryTakeOutcome(out _));
            Assert.Equal(member == members[^1], read.OnAnswer(member, StateOf('t')));
        }
    }

    static ReplicaState? StateOf(char kind) => kind == '-' ? null : new(kind == 'v' ? 2UL : 1, kind != 'l', kind != 's',
        [new LogTips([new LogEnd(Samples.App, 1, kind == 'f' ? Bytes32.Zero : Samples.App)])]);
}
