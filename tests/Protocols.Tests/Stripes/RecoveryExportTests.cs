using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class RecoveryExportTests
{
    static readonly AtomContent Name = AtomContent.ChosenVertex(Vocabulary.App, Vocabulary.ObjectAddress("docs", "a"),
        0, Vocabulary.ObjectName, new ObjectNameBody("docs", "a").ToArray());

    readonly Upload _old = new(1), _new = new(2);

    [Fact]
    public void An_overwrite_during_the_cut_gives_the_whole_old_or_the_whole_new_object()
    {
        OpBody[] first = [.. _old.Parts, .. _old.Naming, .. _old.Marks];
        OpBody[] removal = [new RemoveAtom(_old.File.Key, 0), new RemoveAtom(_old.Edge.Key, 0)];
        var parts = View([.. first, .. _new.Parts, .. _new.Naming, .. removal]);
        var marks = View([.. _new.Parts, .. _new.Marks]);

        // The name's shard was read first, and then last.
        Assert.Equal(_old.Keys, KeysOf(new(View([.. first, .. removal]), parts, marks, marks, Rows.Empty)));
        Assert.Equal(_new.Keys, KeysOf(new(View([.. first, .. _new.Naming]), parts, marks, marks, Rows.Empty)));
    }

    [Fact]
    public void An_object_with_an_unstriped_block_is_left_out_and_named_but_an_open_upload_is_not_named()
    {
        var atoms = View([.. _old.Parts, .. _old.Naming, _old.Marks[0], .. _new.Parts, .. _new.Marks]);

        var segment = Assert.Single(SegmentsOf(new(atoms, atoms, atoms, atoms, Rows.Empty), 1 << 20));

        Assert.Empty(segment.Atoms);
        Assert.Equal(["docs/a"], segment.Omitted);
    }

    [Fact]
    public void The_records_of_a_multipart_upload_are_left_out_like_its_blocks()
    {
        Assert.True(FileBody.TryRead(_old.File.Body.Span, out var file));
        var (upload, placement) = (new UploadBody(default, 0, file), View([]).Placement);
        var atoms = View([
            new AddAtom(UploadAtoms.Upload(upload, placement)),
            new AddAtom(UploadAtoms.Part(new PartBody(upload.File, 1, 0, default, 0, "", []))),
            new AddAtom(UploadAtoms.Plan(new PlanBody(upload.File, file), default, placement))]);

        Assert.Empty(KeysOf(new(atoms, atoms, atoms, atoms, Rows.Empty)));
    }

    [Fact]
    public void A_transaction_that_the_shards_hold_in_part_is_exported_whole()
    {
        var (deleted, applied, missing) = (Insert(1), Insert(2), Insert(3));
        OpBody[][] writes = [applied, missing, [Statements.Delete(deleted[0].Key)]];
        var atoms = View([.. deleted, .. applied]);
        var cut = atoms with { Overlay = new WriteOverlay(WriteSet.Of(writes.Select(StatementWrite.Of))!.Parts) };
        var export = new RecoveryExport(cut, atoms, atoms, atoms, Rows.Empty);

        Assert.Equal(writes[..2].Select(ops => ops[0].Key).Order(), KeysOf(export));
        Assert.Equal(2, export.Statements);

        static OpBody[] Insert(long value) => Statements.Insert(
            Statements.ContentOf(Vocabulary.App, new Quad(Term.Iri("urn:a"), Term.Iri("urn:p"), Term.Of(value))));
    }

    [Fact]
    public void Segments_are_bounded_and_open_only_with_the_cluster_key()
    {
        var rows = Rows.Empty.With(Enumerable.Range(0, 100).Select(at => new Row($"row/{at}", new byte[1_000])));
        var (none, cipher) = (View([]), CipherOf(1));

        var table = rows.With(new Row("voters", []), new Row("lease/a", []));
        var boxes = SegmentsOf(new(none, none, none, none, table), 10_000).Select(cipher.Encrypt).ToList();

        var read = boxes.ConvertAll(box => cipher.DecryptSegment(box).Rows);
        Assert.All(read, part => Assert.InRange(part.Count, 0, 10));
        Assert.Equal(rows.Under("").Select(row => row.Key), read.SelectMany(part => part).Select(row => row.Key));
        Assert.Throws<InvalidDataException>(() => CipherOf(2).DecryptSegment(boxes[0]));
        Assert.Null(cipher.DecryptHeader(boxes[0]));
    }

    [Fact]
    public void The_last_two_completed_pins_and_those_in_progress_stay()
    {
        StoragePin[] pins = [.. ((ulong[])[1, 2, 3, 4, 4, 5])
            .Select(number => new StoragePin(default, number, number is 3 or 5 ? null : new Instant(0)))];

        Assert.Equal([1UL, 3], RecoveryPins.Obsolete(pins).Select(pin => pin.Number));
    }

    [Fact]
    public void An_unstriped_overwrite_carries_the_old_object_and_keeps_only_its_stripes()
    {
        var before = View([.. _old.Parts, .. _old.Naming, .. _old.Marks]);
        var now = View([.. _new.Parts, .. _new.Naming]);
        var earlier = SegmentsOf(new(before, before, before, before, Rows.Empty), 1);
        var export = new RecoveryExport(now, now, now, now, Rows.Empty);
        Assert.Empty(export.Begin(1).SelectMany(segment => segment.Atoms).ToList());

        var carried = export.NewCarried(lowestPin: 4, number: 5);
        earlier.ForEach(carried.FindFiles);

        Assert.Equal(_old.Keys, earlier.SelectMany(carried.AtomsIn).Select(atom => atom[0].Key).Order());
        Assert.Equal((5UL, 3UL, 4UL), (PinOf(upload: 1, 4), PinOf(upload: 1, 3), PinOf(upload: 3, 4)));
        Assert.Single(carried.Retirements);

        ulong PinOf(byte upload, ulong pin) => carried.Keep(
            new Stripe(default, 1, 2, 1, [], [new(Hashes.Sha256([upload, 0]), 1)]) { Retired = new(pin, default) })
            .Retired!.Value.Pin;
    }

    [Theory]
    [InlineData(7, 1)]
    [InlineData(8, 0)]
    [InlineData(6, 0)]
    public void No_object_is_carried_into_a_recreated_bucket_whatever_the_clocks_say(long created, int objects)
    {
        var before = View([.. Bucket(7), .. _old.Parts, .. _old.Naming, .. _old.Marks]);
        var now = View([.. Bucket(created), .. _new.Parts, .. _new.Naming]);
        var earlier = SegmentsOf(new(before, before, before, before, Rows.Empty), 1);
        var export = new RecoveryExport(now, now, now, now, Rows.Empty);
        Assert.Single(export.Begin(1).SelectMany(segment => segment.Atoms).ToList());

        var carried = export.NewCarried(lowestPin: 4, number: 5);
        earlier.ForEach(carried.FindFiles);

        Assert.Equal(objects, carried.Count);
        Assert.Equal(objects * _old.Keys.Count(), earlier.SelectMany(carried.AtomsIn).Count());

        static OpBody[] Bucket(long at)
        {
            var bucket = AtomContent.ChosenVertex(Vocabulary.App, Vocabulary.BucketAddress("docs"), 0,
                Vocabulary.Bucket, new BucketBody("docs").ToArray());
            return [new AddAtom(bucket), new SetValue(bucket.Key, 0, Vocabulary.Created, Value.OfI64(at))];
        }
    }

    static List<RecoverySegment> SegmentsOf(RecoveryExport export, int bytesMax)
        => [.. export.Begin(bytesMax), .. export.End(bytesMax)];

    static RecoveryCipher CipherOf(byte key) => new(() => KeyRing.Of(new[] { key }), count => new byte[count]);

    static AccountAtoms View(OpBody[] ops) => new(new ShardPlacement(Vocabulary.App, 0),
        [AtomMap.Empty().With(ops.Select((op, at) => Op.Cover(op, (ulong)at + 1, Bytes32.Zero)))]);

    static List<AtomKey> KeysOf(RecoveryExport export)
    {
        var restored = View([.. SegmentsOf(export, 1).SelectMany(one => one.Atoms).SelectMany(ops => ops)]).All();
        Assert.All(restored, atom => Assert.Equal(atom.Content!.TypeIri == Vocabulary.Block, atom.IsStriped));
        return [.. restored.Where(atom => atom.IsAlive).Select(atom => atom.Key).Order()];
    }

    /// <summary>A file of two blocks.</summary>
    sealed class Upload(byte id)
    {
        const ulong Size = 2 * BlockCipher.BlockBytes;

        public AtomContent File { get; } = FileAtoms.File(Hashes.Sha256([id]),
            new FileBody("a", Size, "", "docs", 0, false, 0, new byte[ObjectKey.WrappedBytes], [new(0, Size)], []));

        public AtomContent Edge => FileAtoms.FileBlocks(File.Id.Data, [.. Blocks.Select(block => block.Id.Data)])[0];

        public OpBody[] Parts => [.. Blocks.Append(File).Append(Edge).Select(atom => new AddAtom(atom))];

        public OpBody[] Naming
            => [new AddAtom(Name), new SetValue(Name.Key, 0, Vocabulary.Current, Value.OfAtom(File.Key))];

        public OpBody[] Marks => [.. Blocks.Select(block => StripedMark.Set(block.Key))];

        public IEnumerable<AtomKey> Keys => Parts.Select(op => op.Key).Append(Name.Key).Order();

        IEnumerable<AtomContent> Blocks => Enumerable.Range(0, 2).Select(at => FileAtoms.Block(
            File.Id.Data, (ulong)at, BlockCipher.BlockBytes, new(Hashes.Sha256([id, (byte)at]), default, 0)));
    }
}
