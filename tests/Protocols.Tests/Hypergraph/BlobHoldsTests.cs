using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class BlobHoldsTests : ISchemaRules
{
    static readonly ShardName Name = new(Samples.App, 0);
    static readonly Instant Now = Instant.FromUnixMilliseconds(1_000_000);

    readonly ShardReplica _replica;

    public BlobHoldsTests() => _replica = new ShardReplica(Name, this, static _ => false);

    bool ISchemaRules.IsWellFormed(AtomContent content) => true;

    /// <summary>Here a vertex names the blob that its body tells.</summary>
    BlobRef? ISchemaRules.BlobOf(AtomKind kind, string typeIri, ReadOnlySpan<byte> body)
        => new(Samples.Bytes(body[0]), 10);

    Bytes32? ISchemaRules.RegisterOf(string typeIri) => null;

    bool ISchemaRules.IsUsedOnce(string typeIri) => false;

    [Fact]
    public void A_removed_blob_stays_until_an_entry_without_it_is_settled()
    {
        var holds = new BlobHolds(_replica.State, this, isCommitted: true);
        Assert.Equal(BlobStanding.Unknown, holds.StandingOf(Samples.Bytes(7)));
        Write(holds, new AddAtom(Samples.Vertex(1, 0, 7)));
        var before = _replica.Versions;
        Write(holds, new RemoveAtom(Samples.V(1), 0));
        holds.OnCommitted(before);
        holds.OnHead(10);
        holds.OnHead(10 + LogCompactor.SettledFrames);
        Assert.Equal(BlobStanding.Held, holds.StandingOf(Samples.Bytes(7)));
        holds.OnCommitted(_replica.Versions);
        holds.OnHead(20);
        holds.OnHead(20 + LogCompactor.SettledFrames - 1);
        Assert.False(holds.TryTakeReleased(out _));
        holds.OnHead(20 + LogCompactor.SettledFrames);
        Assert.Equal(BlobStanding.Gone, holds.StandingOf(Samples.Bytes(7)));
        Assert.True(holds.TryTakeReleased(out var released));
        Assert.Equal(Samples.Bytes(7), released);
        Assert.False(holds.TryTakeReleased(out _));
    }

    [Fact]
    public void An_entry_on_an_abandoned_branch_releases_nothing()
    {
        var holds = new BlobHolds(_replica.State, this, isCommitted: true);
        Write(holds, new AddAtom(Samples.Vertex(1, 0, 7)));
        var before = _replica.Versions;
        Write(holds, new RemoveAtom(Samples.V(1), 0));
        holds.OnCommitted(_replica.Versions);
        holds.OnHead(20);
        holds.OnCommitted(VersionVector.Empty);
        holds.OnCommitted(before);
        holds.OnHead(21);
        holds.OnHead(40);
        Assert.Equal(BlobStanding.Held, holds.StandingOf(Samples.Bytes(7)));
        holds.OnCommitted(_replica.Versions);
        holds.OnHead(41);
        holds.OnCommitted(VersionVector.Empty);
        holds.OnHead(42);
        holds.OnHead(60);
        Assert.Equal(BlobStanding.Held, holds.StandingOf(Samples.Bytes(7)));
        holds.OnCommitted(_replica.Versions);
        holds.OnHead(61);
        holds.OnHead(65);
        Assert.Equal(BlobStanding.Gone, holds.StandingOf(Samples.Bytes(7)));
    }

    /// <summary>Then all entries that count are told again. Where branches change every few frames, nothing would ever
    /// settle otherwise.</summary>
    [Fact]
    public void An_entry_that_both_branches_have_settles_as_if_nothing_had_happened()
    {
        var holds = new BlobHolds(_replica.State, this, isCommitted: true);
        Write(holds, new AddAtom(Samples.Vertex(1, 0, 7)), new RemoveAtom(Samples.V(1), 0));
        for (var frame = 20UL; frame <= 20 + LogCompactor.SettledFrames; frame++)
        {
            Assert.Equal(BlobStanding.Held, holds.StandingOf(Samples.Bytes(7)));
            holds.OnCommitted(VersionVector.Empty);
            holds.OnCommitted(_replica.Versions);
            holds.OnHead(frame);
        }
        Assert.Equal(BlobStanding.Gone, holds.StandingOf(Samples.Bytes(7)));
    }

    [Fact]
    public void A_blob_of_two_atoms_stays_as_long_as_one_of_them()
    {
        var holds = new BlobHolds(_replica.State, this, isCommitted: false);
        Write(holds, new AddAtom(Samples.Vertex(1, 0, 7)), new AddAtom(Samples.Vertex(2, 0, 7)));
        Write(holds, new RemoveAtom(Samples.V(1), 0));
        Assert.Equal(BlobStanding.Held, holds.StandingOf(Samples.Bytes(7)));
        Write(holds, new RemoveAtom(Samples.V(2), 0));
        Assert.Equal(BlobStanding.Gone, holds.StandingOf(Samples.Bytes(7)));
    }

    [Fact]
    public void An_atom_that_comes_after_its_removal_holds_nothing()
    {
        var holds = new BlobHolds(_replica.State, this, isCommitted: false);
        Write(holds, new RemoveAtom(Samples.V(1), 0));
        Write(holds, new AddAtom(Samples.Vertex(1, 0, 7)));
        Assert.Equal(BlobStanding.Gone, holds.StandingOf(Samples.Bytes(7)));
        Assert.True(holds.TryTakeReleased(out _));
    }

    /// <summary>They are not named again one by one after each start: there may be millions.</summary>
    [Fact]
    public void After_a_start_what_was_removed_before_is_told_as_leftovers_once_it_is_settled()
    {
        var holds = new BlobHolds(_replica.State, this, isCommitted: true);
        Write(holds, new AddAtom(Samples.Vertex(1, 0, 7)), new RemoveAtom(Samples.V(1), 0));
        holds.OnRecovered(_replica.Versions);
        Assert.False(holds.TakeLeftovers());
        Assert.Equal(BlobStanding.Held, holds.StandingOf(Samples.Bytes(7)));
        holds.OnCommitted(_replica.Versions);
        holds.OnHead(20);
        holds.OnHead(30);
        Assert.Equal(BlobStanding.Gone, holds.StandingOf(Samples.Bytes(7)));
        Assert.True(holds.TakeLeftovers());
        Assert.False(holds.TakeLeftovers());
        Assert.False(holds.TryTakeReleased(out _));
        Assert.Equal(Now, _replica.Begun);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_striped_blob_is_released_once_an_entry_without_it_is_settled(bool restarts)
    {
        var holds = new BlobHolds(_replica.State, this, isCommitted: true);
        Write(holds, StripedMark.Set(Samples.V(1)));
        Write(holds, new AddAtom(Samples.Vertex(1, 0, 7)));
        if (restarts)
            (holds = new BlobHolds(_replica.State, this, isCommitted: true)).OnRecovered(_replica.Versions);
        holds.OnCommitted(_replica.Versions);
        holds.OnHead(20);
        Assert.Equal(BlobStanding.Releasing, holds.StandingOf(Samples.Bytes(7)));
        holds.OnHead(30);
        Assert.Equal(BlobStanding.Striped, holds.StandingOf(Samples.Bytes(7)));
        Assert.Equal((restarts, !restarts), (holds.TakeLeftovers(), holds.TryTakeReleased(out _)));

        // As Held, the absent blob would count as missing.
        Write(holds, new RemoveAtom(Samples.V(1), 0));
        Assert.Equal(BlobStanding.Releasing, holds.StandingOf(Samples.Bytes(7)));
    }

    [Fact]
    public void A_blob_of_two_atoms_stays_until_neither_is_unstriped()
    {
        var holds = new BlobHolds(_replica.State, this, isCommitted: false);
        Write(holds, new AddAtom(Samples.Vertex(1, 0, 7)), new AddAtom(Samples.Vertex(2, 0, 7)));
        Write(holds, StripedMark.Set(Samples.V(1)));
        Assert.Equal(BlobStanding.Held, holds.StandingOf(Samples.Bytes(7)));
        Write(holds, new RemoveAtom(Samples.V(2), 0));
        Assert.Equal(BlobStanding.Striped, holds.StandingOf(Samples.Bytes(7)));
    }

    void Write(BlobHolds holds, params OpBody[] ops)
    {
        var batch = _replica.Author(ops, [], Samples.Authors[0], Now);
        _replica.Apply(batch);
        holds.Apply(batch.Ops, _replica.Versions);
    }
}
