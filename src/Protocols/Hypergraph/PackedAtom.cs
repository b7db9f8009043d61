using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>What is known of an atom without reading its ops.</summary>
[Flags]
enum AtomTraits : byte
{
    None = 0,

    /// <summary>There are ops by which atoms end.</summary>
    MayBeGone = 1,

    /// <summary>It has one record, the first of its ops, and that was not removed.</summary>
    IsOneRecord = 2,

    /// <summary>That record is of a statement: a vertex without a blob.</summary>
    IsStatement = 4,

    /// <summary>It has no ops, and hides what a shelf had of the atom before.</summary>
    IsForgotten = 8,
}

/// <summary>Which atoms somebody wants. Parts of a shard that have none of them are not looked at.</summary>
public enum AtomFilter
{
    All,
    NoStatements,
    MayBeGone,
}

/// <summary>An atom as bytes.</summary>
/// <param name="Key">Which.</param>
/// <param name="Traits">Of its ops.</param>
/// <param name="Entry">Its key, its traits, u32 length, the ops.</param>
/// <param name="OpsBytes">That length.</param>
readonly record struct PackedAtom(AtomKey Key, AtomTraits Traits, ReadOnlyMemory<byte> Entry, int OpsBytes)
{
    /// <summary>As <see cref="PackedOps"/> writes them.</summary>
    public ReadOnlyMemory<byte> Ops => Entry[^OpsBytes..];

    public bool IsForgotten => Traits == AtomTraits.IsForgotten;

    /// <param name="history">Null for one that <see cref="IsForgotten"/>.</param>
    public static PackedAtom Of(AtomKey key, AtomHistory? history, AtomWords words)
    {
        var (output, ops) = (Scratch.Rent(), Scratch.Rent());
        var writer = new CanonicalWriter(ops);
        foreach (var op in history?.Ops ?? [])
            PackedOps.Write(ref writer, op, words);
        var (traits, length) = (history?.Traits ?? AtomTraits.IsForgotten, ops.WrittenCount);
        writer = new CanonicalWriter(output);
        PackedOps.WriteKey(ref writer, key, words);
        writer.U8((byte)traits);
        writer.Bytes(ops.WrittenSpan);
        Scratch.Return(ops);
        return new PackedAtom(key, traits, Scratch.Finish(output), length);
    }

    /// <summary>The one that some bytes begin with.</summary>
    public static PackedAtom At(ReadOnlyMemory<byte> bytes, AtomWords words)
    {
        var reader = new CanonicalReader(bytes.Span);
        var key = PackedOps.ReadKey(ref reader, words);
        var traits = (AtomTraits)reader.U8();
        var length = (int)reader.U32();
        return new PackedAtom(key, traits, bytes[..(bytes.Length - reader.Remaining + length)], length);
    }

    public AtomHistory Read(AtomWords words) => new(PackedOps.Read(Ops.Span, Key, words));

    /// <summary>What the commitment has of it.</summary>
    public AtomLeaf Leaf(AtomWords words, ISchemaRules rules)
        => new(AtomMap.PlaceOf(Key), IsForgotten ? default : Read(words).ViewHash(rules) ?? default);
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

    public static AtomCounts Of(AtomTraits? traits) => traits is { } some and not AtomTraits.IsForgotten
        ? new(1, (some & AtomTraits.IsStatement) != 0 ? 1 : 0, (some & AtomTraits.MayBeGone) != 0 ? 1 : 0)
        : default;

    public static AtomCounts operator +(AtomCounts left, AtomCounts right)
        => new(left.All + right.All, left.Statements + right.Statements, left.MayBeGone + right.MayBeGone);

    public static AtomCounts operator -(AtomCounts left, AtomCounts right)
        => new(left.All - right.All, left.Statements - right.Statements, left.MayBeGone - right.MayBeGone);
}
