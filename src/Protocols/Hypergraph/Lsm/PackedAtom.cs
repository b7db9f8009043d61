using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Flags that describe an atom without decoding its ops.</summary>
[Flags]
enum AtomTraits : byte
{
    None = 0,

    /// <summary>It has a removal or a cleared register.</summary>
    MayBeGone = 1,

    /// <summary>It has one record, the first of its ops, and that was not removed.</summary>
    IsOneRecord = 2,

    /// <summary>That record is an RDF statement: a vertex without a blob.</summary>
    IsStatement = 4,

    /// <summary>An LSM tombstone: it has no ops and shadows the atom's entries in older runs.</summary>
    IsTombstone = 8,

    /// <summary>It has the <see cref="StripedMark"/>.</summary>
    IsStriped = 16,
}

/// <summary>Selects the atoms of a scan. Subtrees without a match are skipped.</summary>
enum AtomFilter
{
    All,
    NoStatements,
    MayBeGone,
}

/// <summary>An encoded atom, as stored in buckets and sorted runs.</summary>
/// <param name="Key">The atom's key.</param>
/// <param name="Traits">The flags derived from its ops.</param>
/// <param name="Entry">Its key, its traits, u32 length, the ops.</param>
/// <param name="OpsBytes">That length.</param>
readonly record struct PackedAtom(AtomKey Key, AtomTraits Traits, ReadOnlyMemory<byte> Entry, int OpsBytes)
{
    /// <summary>As <see cref="PackedOps"/> writes them.</summary>
    public ReadOnlyMemory<byte> Ops => Entry[^OpsBytes..];

    public bool IsTombstone => Traits == AtomTraits.IsTombstone;

    /// <param name="history">Null for an LSM tombstone.</param>
    public static PackedAtom Of(AtomKey key, AtomHistory? history, AtomDictionary words)
    {
        var (output, ops) = (Scratch.Rent(), Scratch.Rent());
        var writer = new CanonicalWriter(ops);
        foreach (var op in history?.Ops ?? [])
            PackedOps.Write(ref writer, op, words);
        var (traits, length) = (history?.Traits ?? AtomTraits.IsTombstone, ops.WrittenCount);
        writer = new CanonicalWriter(output);
        PackedOps.WriteKey(ref writer, key, words);
        writer.U8((byte)traits);
        writer.Bytes(ops.WrittenSpan);
        Scratch.Return(ops);
        return new PackedAtom(key, traits, Scratch.Finish(output), length);
    }

    /// <summary>Reads the atom at the start of the bytes.</summary>
    public static PackedAtom At(ReadOnlyMemory<byte> bytes, AtomDictionary words)
    {
        var reader = new CanonicalReader(bytes.Span);
        var key = PackedOps.ReadKey(ref reader, words);
        var traits = (AtomTraits)reader.U8();
        var length = (int)reader.U32();
        return new PackedAtom(key, traits, bytes[..(bytes.Length - reader.Remaining + length)], length);
    }

    /// <summary>The length of the entry at the start of the bytes and the prefix of its data address, which take a
    /// fraction of the time of <see cref="At"/>.</summary>
    public static (int Bytes, ulong Prefix) Peek(ReadOnlySpan<byte> bytes)
    {
        var lengthAt = PackedOps.KeyBytes(bytes) + sizeof(AtomTraits);
        return (lengthAt + sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(bytes[lengthAt..]),
            BinaryPrimitives.ReadUInt64BigEndian(bytes));
    }

    public AtomHistory Read(AtomDictionary words) => new(PackedOps.Read(Ops.Span, Key, words));

    /// <summary>The atom's Merkle leaf.</summary>
    public AtomLeaf Leaf(AtomDictionary words, ISchemaRules rules)
        => new(AtomMap.PlaceOf(Key), IsTombstone ? default : Read(words).ViewHash(rules) ?? default);
}

/// <param name="Place">See <see cref="AtomMap.PlaceOf"/>.</param>
/// <param name="View">See <see cref="AtomHistory.ViewHash"/>; zero when the atom is gone.</param>
readonly record struct AtomLeaf(Bytes32 Place, Bytes32 View);

/// <summary>How many atoms there are for each <see cref="AtomFilter"/>.</summary>
readonly record struct AtomCounts(int All, int Statements, int MayBeGone)
{
    public int this[AtomFilter filter] => filter switch
    {
        AtomFilter.All => All,
        AtomFilter.NoStatements => All - Statements,
        _ => MayBeGone,
    };

    public static AtomCounts Of(AtomTraits? traits) => traits is { } some and not AtomTraits.IsTombstone
        ? new(1, (some & AtomTraits.IsStatement) != 0 ? 1 : 0, (some & AtomTraits.MayBeGone) != 0 ? 1 : 0)
        : default;

    public static AtomCounts operator +(AtomCounts left, AtomCounts right)
        => new(left.All + right.All, left.Statements + right.Statements, left.MayBeGone + right.MayBeGone);

    public static AtomCounts operator -(AtomCounts left, AtomCounts right)
        => new(left.All - right.All, left.Statements - right.Statements, left.MayBeGone - right.MayBeGone);
}
