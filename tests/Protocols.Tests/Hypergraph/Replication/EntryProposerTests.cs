using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph.Replication;

public sealed class EntryProposerTests
{
    static readonly ShardName Shard = new(Samples.App, 0);
    static readonly IOpSigner[] Members
        = [.. Samples.Authors.OrderBy(author => ChainHashes.AddressOf(author.PublicKey))];

    [Fact]
    public void Members_take_turns_by_frame()
    {
        for (var frame = 30ul; frame < 36; frame++)
        {
            var proposers = Members.Where(member => Proposer(member).OnHead(frame, Of(1))).ToList();
            Assert.Equal(Members[(int)(frame % 3)], Assert.Single(proposers));
        }
    }

    [Fact]
    public void Nothing_is_proposed_that_is_committed_or_was_just_proposed()
    {
        var proposer = Proposer(Members[0]);
        proposer.OnCommitted(Entry, Of(5), 3);
        Assert.False(proposer.OnHead(30, Of(5)));
        Assert.True(proposer.OnHead(33, Of(6)));
        proposer.OnSeen(Of(6), 33);
        Assert.False(proposer.OnHead(36, Of(6)));
        Assert.True(proposer.OnHead(33 + EntryProposer.RepeatFrames, Of(6)));
    }

    [Fact]
    public void Less_than_another_member_has_proposed_waits()
    {
        var proposer = Proposer(Members[0]);
        proposer.OnSeen(Of(7), 33);
        Assert.False(proposer.OnHead(36, Of(6)));
        Assert.True(proposer.OnHead(33 + EntryProposer.RepeatFrames, Of(6)));
    }

    [Fact]
    public void A_shard_under_writing_is_proposed_at_intervals_a_quiet_one_at_once()
    {
        var proposer = Proposer(Members[0]);
        proposer.OnSeen(Of(1), 35);
        Assert.False(proposer.OnHead(36, Of(2)));
        Assert.True(proposer.OnHead(36, Of(2)));
        proposer.OnSeen(Of(2), 36);
        Assert.True(proposer.OnHead(39, Of(3)));
    }

    [Theory]
    [InlineData(EntryProposer.BlobsPerFrame - 1, 36)]
    [InlineData(4 * EntryProposer.BlobsPerFrame, 39)]
    [InlineData(100 * EntryProposer.BlobsPerFrame, 96)]
    public void A_large_shard_is_proposed_less_often(int blobs, ulong frame)
    {
        var proposer = Proposer(Members[0]);
        proposer.OnSeen(Of(1), 35);
        proposer.OnHead(33, Of(2));
        Assert.Equal(frame, Enumerable.Range(12, 40).Select(i => 3 * (ulong)i)
            .First(head => proposer.OnHead(head, Of(2), blobs)));
    }

    [Theory]
    [InlineData(100, 10, 39)]
    [InlineData(1000, 1, 39)]
    [InlineData(1000, 10, 69)]
    [InlineData(1_000_000, 10, 189)]
    public void Heavy_writes_postpone_the_proposal(int blobs, ulong batchesPerFrame, ulong frame)
    {
        var proposer = Proposer(Members[0]);
        proposer.OnSeen(Of(1), 35);
        Assert.Equal(frame, Enumerable.Range(35, 200).Select(head => (ulong)head)
            .First(head => proposer.OnHead(head, Of(2 + (head - 35) * batchesPerFrame), blobs)));
    }

    [Theory]
    [InlineData(20, 186)]
    [InlineData(60, 69)]
    public void A_large_shard_counts_as_heavily_written_through_a_stall(ulong stallFrames, ulong frame)
    {
        var proposer = Proposer(Members[0]);
        proposer.OnSeen(Of(1), 35);
        Assert.Equal(frame, Enumerable.Range(35, 200).Select(head => (ulong)head).First(
            head => proposer.OnHead(head, Of(5 + (head - 35) / stallFrames * 4), 32 * EntryProposer.BlobsPerFrame)));
    }

    [Theory]
    [InlineData(false, 39)]
    [InlineData(true, 54)]
    public void A_bulk_load_postpones_the_proposal(bool isLoading, ulong frame)
    {
        var proposer = Proposer(Members[0]);
        proposer.OnSeen(Of(1), 35);
        Assert.Equal(frame, Enumerable.Range(12, 40).Select(i => 3 * (ulong)i).First(
            head => proposer.OnHead(head, Of(isLoading ? head : 2), statements: 2 * EntryProposer.StatementsPerFrame)));
    }

    [Fact]
    public void An_entry_in_the_first_form_is_proposed_again()
    {
        var proposer = Proposer(Members[0]);
        var trees = new BlobTrees();
        trees.Add(new BlobRef(Samples.Bytes(1), 1), BlobTrees.Hash(new byte[1]));
        var tree = trees.Build(new ChunkLayout([new BlobRef(Samples.Bytes(1), 1)]));
        proposer.OnCommitted(Entry, Of(5), 3);
        proposer.OnHashed(Entry with { ChunkRoot = tree.Root }, tree);
        Assert.False(proposer.OnHead(30, Of(5)));
        proposer.OnHashed(Entry, tree);
        Assert.True(proposer.OnHead(33, Of(5)));
        proposer.OnCommitted(Entry with { ChunkRoot = tree.Root }, Of(5), 35);
        proposer.OnHashed(Entry with { ChunkRoot = tree.Root }, tree);
        Assert.False(proposer.OnHead(36 + EntryProposer.RepeatFrames, Of(5)));
    }

    [Fact]
    public void Two_thirds_make_an_update_in_the_order_of_addresses()
    {
        var proposer = Proposer(Members[1]);
        var proposal = new EntryProposal(Entry, Of(2), 31);
        proposer.Propose(proposal, Members[1]);
        Assert.False(proposer.TryTakeUpdate(out _));
        proposer.OnSignature(Members[0].PublicKey, new byte[64]);
        proposer.OnSignature(Samples.Signer(77).PublicKey, Samples.Signer(77).Sign(EntryProposer.SignedHash(proposal)));
        Assert.False(proposer.TryTakeUpdate(out _));
        proposer.OnSignature(Members[2].PublicKey, Members[2].Sign(EntryProposer.SignedHash(proposal)));
        Assert.True(proposer.TryTakeUpdate(out var update));
        Assert.Equal([0b0110_0000], update!.Bitmask.ToArray());
        Assert.Equal(Of(2), EntryProposer.VersionsOf(update.Cut));
        Assert.Equal(2, update.Signatures.Count);
        Assert.False(proposer.TryTakeUpdate(out _));
        Assert.Null(proposer.Open);
    }

    [Fact]
    public void An_open_proposal_is_dropped_when_the_chain_has_its_cut_or_it_is_old()
    {
        var proposer = Proposer(Members[0]);
        proposer.Propose(new EntryProposal(Entry, Of(2), 30), Members[0]);
        proposer.OnCommitted(Entry, Of(1), 31);
        Assert.NotNull(proposer.Open);
        proposer.OnCommitted(Entry, Of(2), 32);
        Assert.Null(proposer.Open);
        proposer.Propose(new EntryProposal(Entry, Of(3), 30), Members[0]);
        Assert.False(proposer.OnHead(30 + EntryProposer.RepeatFrames, Of(3)));
        Assert.True(proposer.OnHead(33 + EntryProposer.RepeatFrames, Of(3)));
    }

    [Fact]
    public void A_proposal_that_takes_something_back_or_is_of_another_shard_is_not_looked_at()
    {
        var proposer = Proposer(Members[0]);
        proposer.OnCommitted(Entry, Of(5), 3);
        Assert.True(proposer.IsAcceptable(Entry, Of(5)));
        Assert.False(proposer.IsAcceptable(Entry, Of(4)));
        Assert.False(proposer.IsAcceptable(Entry with { ShardId = Samples.Bytes(1) }, Of(6)));
    }

    [Fact]
    public void A_last_entry_is_signed_only_once_the_chain_wants_it_and_then_no_other()
    {
        var (proposer, last) = (Proposer(Members[0]), Entry with { Segments = ShardEntry.Last });
        proposer.OnCommitted(Entry, Of(5), 3);
        Assert.False(proposer.OnHead(30, Of(5)));
        Assert.False(proposer.IsAcceptable(last, Of(5)));
        Assert.True(proposer.OnHead(33, Of(5), isClosing: true));
        Assert.True(proposer.IsAcceptable(last, Of(5)));
        Assert.False(proposer.IsAcceptable(Entry, Of(6)));
        proposer.OnCommitted(last, Of(5), 35);
        Assert.False(proposer.OnHead(66, Of(6), isClosing: true));
    }

    [Fact]
    public void The_first_entry_of_a_new_shard_has_its_base_and_all_that_its_signer_inherited()
    {
        var proposer = new EntryProposer(Shard, Members[0].PublicKey, isHeir: true);
        Assert.False(proposer.IsAcceptable(Entry, Of(9).With(default, 1)));
        proposer.OnHead(1, Of(5));
        proposer.OnHead(2, Of(7));
        Assert.False(proposer.IsAcceptable(Entry, Of(5)));
        Assert.False(proposer.IsAcceptable(Entry, Of(4).With(default, 1)));
        Assert.True(proposer.IsAcceptable(Entry, Of(5).With(default, 1)));
    }

    static ShardEntry Entry => new(Shard.Address, Samples.Bytes(1), Samples.Bytes(2), 3, 3000, Bytes32.Zero, 0);

    static EntryProposer Proposer(IOpSigner self)
    {
        var proposer = new EntryProposer(Shard, self.PublicKey);
        proposer.SetMembers(Samples.Authors.Select(author => author.PublicKey));
        return proposer;
    }

    static VersionVector Of(ulong sequence) => VersionVector.Of([(Samples.Bytes(1), sequence)]);
}
