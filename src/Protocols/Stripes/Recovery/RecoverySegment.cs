using System.Buffers.Binary;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Where an encrypted segment is stored.</summary>
/// <param name="Blocks">The hashes of its blocks, in order.</param>
/// <param name="Stripes">Those with the blocks. The header of an incremental point also lists those of the header
/// before, so that a probe notices the loss of any point that it builds on.</param>
sealed record SegmentLink(IReadOnlyList<Bytes32> Blocks, IReadOnlyList<Stripe> Stripes)
{
    public static SegmentLink Read(ref CanonicalReader reader)
        => new(Canonical.ReadHashes(ref reader, int.MaxValue), reader.List(int.MaxValue, Bytes32.Length, Stripe.Read));

    /// <summary>The link with only the stripes of its own segment.</summary>
    public SegmentLink WithoutBase() => this with { Stripes = [.. Stripes.Where(IsOwn)] };

    /// <summary>The same link with the holders that have its pieces now.</summary>
    public SegmentLink Locate(StripeCatalog catalog) => this with
    {
        Stripes = [.. Stripes.Select(stripe => catalog.Find(stripe.Id) is { Holders: not null } now ? now : stripe)],
    };

    public void Write(CanonicalWriter writer)
    {
        Canonical.WriteHashes(writer, Blocks);
        writer.Count(Stripes.Count);
        foreach (var stripe in Stripes)
            stripe.Write(writer);
    }

    bool IsOwn(Stripe stripe) => stripe.Blocks.Any(block => Blocks.Contains(block.Hash));
}

/// <summary>A part of a recovery point. Each segment links to the one written before, and the header to the last, so
/// neither the writer nor the reader holds more than one. The contents can be restored in any order.</summary>
sealed class RecoverySegment
{
    public const int DigestBytes = 16;

    const byte AtomItem = 1, StripeItem = 2, RowItem = 3, OmittedItem = 4;

    public SegmentLink? Previous { get; set; }

    /// <summary>The ops of each atom, beginning with the one that adds it.</summary>
    public List<OpBody[]> Atoms { get; private init; } = [];

    public List<Stripe> Stripes { get; private init; } = [];

    public List<Row> Rows { get; private init; } = [];

    /// <summary>The bucket and key of each object version that was left out.</summary>
    public List<string> Omitted { get; private init; } = [];

    /// <summary>The digests of the items in earlier segments that no longer count.</summary>
    public List<UInt128> Removed { get; private init; } = [];

    public static RecoverySegment Read(ref CanonicalReader reader) => new()
    {
        Previous = reader.Flag() ? SegmentLink.Read(ref reader) : null,
        Atoms = [.. reader.List(int.MaxValue, Op.CoveredBytesMin, ReadAtom)],
        Stripes = [.. reader.List(int.MaxValue, Bytes32.Length, Stripe.Read)],
        Rows = [.. Row.ReadAll(ref reader)],
        Omitted = [.. reader.List(int.MaxValue, sizeof(uint), static (ref r) => r.Text(int.MaxValue))],
        Removed = reader.Remaining == 0 ? [] : [.. reader.List(int.MaxValue, DigestBytes, static (ref r) => r.U128())],
    };

    /// <summary>The atoms and rows among some <see cref="Items"/>.</summary>
    public static RecoverySegment OfItems(IEnumerable<ReadOnlyMemory<byte>> items)
    {
        var segment = new RecoverySegment();
        foreach (var item in items)
        {
            if (item.Span is [AtomItem, .. var atom])
                segment.Atoms.Add(Fields.Split(atom, ReadAtom));
            else if (item.Span is [RowItem, .. var row])
                segment.Rows.AddRange(Fields.Split(row, Row.ReadAll));
        }
        return segment;
    }

    public static UInt128 DigestOf(byte[] item) => DigestOf(Hashes.Sha256(item));

    public static UInt128 DigestOf(Bytes32 hash) => BinaryPrimitives.ReadUInt128BigEndian(hash.ToArray());

    /// <summary>Encodes each item by itself: an atom, a stripe, a row or an omitted name.</summary>
    public IEnumerable<byte[]> Items() => Atoms.Select(Encode).Concat(Stripes.Select(Encode))
        .Concat(Rows.Select(Encode)).Concat(Omitted.Select(Encode));

    /// <summary>Identifies each item by its contents.</summary>
    public IEnumerable<UInt128> Digests() => Items().Select(DigestOf);

    /// <summary>The blocks that the atoms name.</summary>
    public IEnumerable<(AtomKey Atom, BlobRef Block)> Blocks()
    {
        foreach (var atom in Atoms)
        {
            if (atom[0] is AddAtom add && AccountAtoms.Rules.BlobOf(add.Content) is { } block)
                yield return (add.Key, block);
        }
    }

    /// <summary>Removes items by their digests.</summary>
    /// <returns>The size of those that remain.</returns>
    public long RemoveWhere(Func<UInt128, bool> isRemoved)
    {
        var bytes = 0L;
        Atoms.RemoveAll(atom => IsRemoved(Encode(atom)));
        Stripes.RemoveAll(stripe => IsRemoved(Encode(stripe)));
        Rows.RemoveAll(row => IsRemoved(Encode(row)));
        Omitted.RemoveAll(name => IsRemoved(Encode(name)));
        return bytes;

        bool IsRemoved(byte[] item)
        {
            if (isRemoved(DigestOf(item)))
                return true;
            bytes += item.Length;
            return false;
        }
    }

    public void Add(RecoverySegment other)
    {
        Atoms.AddRange(other.Atoms);
        Stripes.AddRange(other.Stripes);
        Rows.AddRange(other.Rows);
        Omitted.AddRange(other.Omitted);
    }

    public void Write(CanonicalWriter writer)
    {
        writer.Flag(Previous is not null);
        Previous?.Write(writer);
        writer.Count(Atoms.Count);
        foreach (var atom in Atoms)
            WriteAtom(writer, atom);
        writer.Count(Stripes.Count);
        foreach (var stripe in Stripes)
            stripe.Write(writer);
        Row.WriteAll(writer, Rows);
        writer.Count(Omitted.Count);
        foreach (var name in Omitted)
            writer.Text(name);
        if (Removed.Count == 0)
            return;
        writer.Count(Removed.Count);
        foreach (var digest in Removed)
            writer.U128(digest);
    }

    static byte[] Encode(OpBody[] atom) => [AtomItem, .. Fields.Join(writer => WriteAtom(writer, atom))];

    static byte[] Encode(Stripe stripe) => [StripeItem, .. Fields.Join(stripe.Write)];

    static byte[] Encode(Row row) => [RowItem, .. Fields.Join(writer => Row.WriteAll(writer, [row]))];

    static byte[] Encode(string omitted) => [OmittedItem, .. Fields.Join(writer => writer.Text(omitted))];

    static void WriteAtom(CanonicalWriter writer, OpBody[] atom)
    {
        writer.Count(atom.Length);
        foreach (var op in atom)
            Op.Cover(op, 0, Bytes32.Zero).WriteCovered(ref writer);
    }

    static OpBody[] ReadAtom(ref CanonicalReader reader)
        => reader.List(int.MaxValue, Op.CoveredBytesMin, static (ref r) => Op.ReadCovered(ref r, Bytes32.Zero).Body);
}
