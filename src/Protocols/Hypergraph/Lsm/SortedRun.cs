using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Lsm;

/// <summary>One row of a sorted run: an atom's Merkle leaf, index tag and packed entry.</summary>
readonly record struct SortedRunRow(AtomLeaf Leaf, SortedRunTag Tag, ReadOnlyMemory<byte> Entry)
{
    public static SortedRunRow Of(PackedAtom atom, AtomDictionary words, ISchemaRules rules)
    {
        var leaf = atom.Leaf(words, rules);
        return new SortedRunRow(leaf, new SortedRunTag(
            SortedRunTag.TopOf(leaf.Place.Prefix), atom.Entry.Length, Checksum.Of(atom.Entry.Span), atom.Traits),
            atom.Entry);
    }
}

/// <summary>The index record of an entry in a sorted run: trie key prefix, length, checksum and traits.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
readonly record struct SortedRunTag(uint Top, int Bytes, uint Sum, AtomTraits Traits)
{
    public static uint TopOf(ulong place) => (uint)(place >> 32);
}

/// <summary>A sorted run of the LSM tree: the atoms of one key range in a contiguous part of a file, ordered by trie
/// key. The layout is all tags, all Merkle leaves, all entries, so a lookup reads the tags and one entry, and hashing
/// reads only the leaves. Every read is verified against a checksum stored apart from the data.</summary>
sealed record SortedRun(IAtomFile File, long Offset, int Rows, int EntryBytes, uint TagsSum, uint LeavesSum)
{
    /// <summary>Built by the first lookup. Threads that race build the same one.</summary>
    RunFilter? _filter;

    static int TagBytes => Unsafe.SizeOf<SortedRunTag>();

    static int LeafBytes => Unsafe.SizeOf<AtomLeaf>();

    public long Bytes => (long)Rows * (TagBytes + LeafBytes) + EntryBytes;

    long EntriesAt => Offset + Bytes - EntryBytes;

    public static SortedRun Write(ReadOnlySpan<SortedRunRow> rows, IAtomOutput output)
    {
        var (tags, leaves, bytes) = (new SortedRunTag[rows.Length], new AtomLeaf[rows.Length], 0);
        for (var i = 0; i < rows.Length; i++)
            (tags[i], leaves[i]) = (rows[i].Tag, rows[i].Leaf);
        var offset = output.Append(MemoryMarshal.AsBytes(tags.AsSpan()));
        output.Append(MemoryMarshal.AsBytes(leaves.AsSpan()));
        foreach (var row in rows)
        {
            output.Append(row.Entry.Span);
            bytes += row.Entry.Length;
        }
        return new SortedRun(output.File, offset, rows.Length, bytes,
            Checksum.Of(MemoryMarshal.AsBytes(tags.AsSpan())), Checksum.Of(MemoryMarshal.AsBytes(leaves.AsSpan())));
    }

    public SortedRunTag[] Tags() => Read<SortedRunTag>(Offset, Rows, TagsSum);

    public AtomLeaf[] Leaves() => Read<AtomLeaf>(Offset + (long)Rows * TagBytes, Rows, LeavesSum);

    /// <summary>The entries with this trie key prefix; almost always one or none.</summary>
    public PackedAtom[] Find(uint top, AtomDictionary words)
    {
        if (_filter?.MayContain(top) == false)
            return [];
        var rented = ArrayPool<SortedRunTag>.Shared.Rent(Rows);
        var tags = rented.AsSpan(0, Rows);
        Read(Offset, MemoryMarshal.AsBytes(tags), TagsSum);
        _filter ??= new RunFilter(tags);
        PackedAtom[] found = [];
        var at = EntriesAt;
        for (var i = 0; i < tags.Length && tags[i].Top <= top; at += tags[i++].Bytes)
        {
            if (tags[i].Top == top)
                found = [.. found, PackedAtom.At(Read<byte>(at, tags[i].Bytes, tags[i].Sum), words)];
        }
        ArrayPool<SortedRunTag>.Shared.Return(rented);
        return found;
    }

    /// <summary>The wanted entries with their row numbers.</summary>
    public IEnumerable<(int Row, ReadOnlyMemory<byte> Entry)> Entries(
        SortedRunTag[] tags, Func<SortedRunTag, bool> isWanted)
    {
        // One separate read costs about as much as copying a dozen entries.
        byte[]? all = null;
        if (tags.Count(isWanted) > Rows / 12)
            File.Read(EntriesAt, all = GC.AllocateUninitializedArray<byte>(EntryBytes));
        for (var (row, at) = (0, 0); row < tags.Length; at += tags[row++].Bytes)
        {
            var tag = tags[row];
            if (!isWanted(tag))
                continue;
            if (all is not null && Checksum.Of(all.AsSpan(at, tag.Bytes)) != tag.Sum)
                throw File.Damaged();
            yield return (row, all?.AsMemory(at, tag.Bytes) ?? Read<byte>(EntriesAt + at, tag.Bytes, tag.Sum));
        }
    }

    public SortedRunRow[] ReadRows()
    {
        var (tags, leaves, rows) = (Tags(), Leaves(), new SortedRunRow[Rows]);
        foreach (var (row, entry) in Entries(tags, static _ => true))
            rows[row] = new SortedRunRow(leaves[row], tags[row], entry);
        return rows;
    }

    T[] Read<T>(long offset, int count, uint sum) where T : struct
    {
        var items = GC.AllocateUninitializedArray<T>(count);
        Read(offset, MemoryMarshal.AsBytes(items.AsSpan()), sum);
        return items;
    }

    void Read(long offset, Span<byte> bytes, uint sum)
    {
        File.Read(offset, bytes);
        if (Checksum.Of(bytes) != sum)
            throw File.Damaged();
    }
}
