using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class StripeCatalogTests
{
    static readonly OsSchema Rules = new();
    static readonly Bytes32[] Holders = [Id(1), Id(1)];

    readonly ShardReplica _replica = new(new ShardName(Vocabulary.App, 0), Rules, static _ => false);
    readonly StripeCatalog _catalog = new(new IndexDatabase());

    [Fact]
    public void Only_a_higher_living_stripe_supersedes_another()
    {
        Write(Block(1), Block(2), Add(10, 1, 2), Confirm(10), Add(11, 2));
        Assert.Equal([Id(10), Id(11)], _catalog.TakeChanged(9));
        Assert.Equal([Blob(1), Blob(2)], _catalog.NeededBlocks(Id(10)));
        Assert.Empty(_catalog.MarksOf(Id(11)));

        Write(Confirm(11));
        Assert.Equal([Id(10), Id(11)], _catalog.TakeChanged(9));
        Assert.Equal([Blob(1)], _catalog.NeededBlocks(Id(10)));
        Assert.Equal([Blob(2)], _catalog.NeededBlocks(Id(11)));
        Assert.Equal(Id(11), _catalog.StripesOf(Id(2))[0].Id);

        Write(StorageAtoms.Retire(Id(11), default));
        Assert.Equal([Blob(1), Blob(2)], _catalog.NeededBlocks(Id(10)));
        Assert.Equal(Id(10), _catalog.StripesOf(Id(2))[0].Id);
    }

    [Fact]
    public void A_shared_block_is_listed_once_and_needed_until_its_last_atom_goes()
    {
        Write(Block(2), Block(1), Block(2, file: 1), Add(10, 2), Confirm(10));
        Assert.Equal([Blob(2), Blob(1)], _catalog.Unstriped().Select(static one => one.Blob));
        Write([.. _catalog.MarksOf(Id(10))]);
        Assert.Equal(Blob(1), Assert.Single(_catalog.Unstriped()).Blob);

        Write(new RemoveAtom(Block(2).Key, 0));
        Assert.Single(_catalog.NeededBlocks(Id(10)));
        _catalog.TakeChanged(9);
        Write(new RemoveAtom(Block(2, file: 1).Key, 0));
        Assert.Empty(_catalog.NeededBlocks(Assert.Single(_catalog.TakeChanged(9))));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void The_order_and_repetition_of_ops_do_not_matter(int seed)
    {
        OpBody[] ops =
        [
            Block(1), Block(2), Block(3), StripedMark.Set(Block(1).Key), StripedMark.Set(Block(2).Key),
            new RemoveAtom(Block(2).Key, 0), Add(10, 1, 2), Confirm(10), Add(11, 1), StorageAtoms.Remove(Id(11)),
        ];
        ops = [.. ops, .. ops];
        new Random(seed).Shuffle(ops);
        Write(ops);
        Assert.Equal((1L, 17L, 19L), (_catalog.StripeCount, _catalog.StripedBytes, _catalog.UnstripedBytes));
        Assert.Equal(Holders, Assert.Single(_catalog.Stripes()).Holders);
        Assert.Empty(_catalog.Stripes(after: Id(10)));
        Assert.Equal(Id(10), _catalog.StripeOfPiece(Id(110)));
        Assert.Null(_catalog.StripeOfPiece(Id(111)));
    }

    [Fact]
    public void A_marked_block_leaves_the_content_from_that_cut_on()
    {
        Write(Block(1), Block(2));
        var before = _replica.Versions;
        Assert.Equal(2, _replica.ContentAt(before).BlobCount);
        Write(StripedMark.Set(Block(1).Key));
        Assert.Equal([Blob(2)], Samples.BlobsOf(_replica.ContentAt(_replica.Versions)));
        Assert.Equal(2, _replica.ContentAt(before).BlobCount);
        Assert.Equal(Blob(2), Assert.Single(BlobPage.Of(_replica.State.Atoms, Rules, 0).Blobs).Blob);
    }

    [Fact]
    public void Late_registers_of_purged_atoms_change_nothing()
    {
        Write(Block(1), Block(2), Add(10, 1), new RemoveAtom(Block(1).Key, 0), StorageAtoms.Remove(Id(10)));
        _replica.Fold(_replica.Versions);
        Assert.Equal(2, _replica.Forget(_replica.Versions).Count);
        var root = _replica.RootAt(_replica.Versions);

        Write(StripedMark.Set(Block(1).Key), Confirm(10));
        Assert.Equal(root, _replica.RootAt(_replica.Versions));
        Assert.Equal((0L, 0L), (_catalog.StripeCount, _catalog.StripedBytes));
    }

    [Fact]
    public void A_removed_holder_can_be_added_again()
    {
        var holder = new HolderRecord(Id(1), "h1", ["/ip4/127.0.0.1/tcp/1"], "attic", 0, HolderState.Draining);
        Write([.. StorageAtoms.SetHolder(holder), StorageAtoms.RemoveHolder(holder.Key)]);
        Assert.Empty(_catalog.Holders);
        Write([.. StorageAtoms.SetCode(new ErasureCode(4, 6)), .. StorageAtoms.SetHolder(holder)]);
        var read = Assert.Single(_catalog.Holders);
        Assert.Equal(holder.Addresses, read.Addresses);
        Assert.Equal(holder, read with { Addresses = holder.Addresses });
        Assert.Equal(new ErasureCode(4, 6), _catalog.Code);
    }

    [Fact]
    public void Statements_in_the_storage_vocabulary_and_malformed_stripes_have_no_effect()
    {
        var claim = new Quad(Term.Iri($"urn:quilactors:atom:{Block(1).Key.Id.Data}"),
            Term.Iri(Vocabulary.OsxPrefix + "striped"), Term.Literal("true"));
        Write([Block(1), .. Statements.Insert(Statements.ContentOf(Vocabulary.App, claim))]);
        Write(StorageAtoms.AddStripe(new Stripe(Id(10), 1, 1, PieceLength: 1, Holders, [Blob(1)])));
        Assert.Equal((0L, 17L), (_catalog.StripeCount, _catalog.UnstripedBytes));
        Assert.Equal(1, _replica.ContentAt(_replica.Versions).BlobCount);
    }

    static Bytes32 Id(int number) => Samples.Bytes((byte)number);

    static BlobRef Blob(int number) => new(Id(number), (uint)number + BlockCipher.TagBytes);

    static AddAtom Block(int number, int file = 0)
        => new(FileAtoms.Block(Id(file), 0, (uint)number, new SealedBlock(Id(number), default, 0)));

    static OpBody Add(int order, params int[] blocks) => StorageAtoms.AddStripe(
        new Stripe(Id(order), (ulong)order, 1, 100, [Id(100 + order), Id(200 + order)], [.. blocks.Select(Blob)]));

    static OpBody Confirm(int stripe) => StorageAtoms.SetHolders(Id(stripe), Holders);

    void Write(params OpBody[] ops)
    {
        foreach (var op in ops)
        {
            _replica.Apply(_replica.Author([op], [], Samples.Authors[0], Instant.FromUnixMilliseconds(1)));
            if (AtomFact.Of(0, _replica.State.Find(op.Key), Rules) is { } fact)
                _catalog.Apply(fact);
        }
    }
}
