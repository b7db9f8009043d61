using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>An in-memory leaf of the trie: a few atoms packed into one array and sorted by key, because an object per
/// atom would be larger than its data. LSM tombstones are entries but do not count as atoms.</summary>
sealed class AtomBucket(byte[] bytes, int entries, AtomCounts counts) : AtomNode(counts)
{
    /// <summary>A bucket in a trie is split when it has more entries. Each edit copies its bucket, and the copy
    /// lives long enough to burden the garbage collector.</summary>
    public const int Max = 8;

    public static AtomBucket Empty { get; } = new([], 0, default);

    public int Entries => entries;

    public int Bytes => bytes.Length;

    /// <summary>Builds a bucket without applying the size limit.</summary>
    public static AtomBucket Of(IEnumerable<PackedAtom> atoms)
    {
        PackedAtom[] sorted = [.. atoms.OrderBy(static atom => atom.Key)];
        var (all, at, counts) = (new byte[sorted.Sum(static atom => atom.Entry.Length)], 0, default(AtomCounts));
        foreach (var atom in sorted)
        {
            atom.Entry.CopyTo(all.AsMemory(at));
            at += atom.Entry.Length;
            counts += AtomCounts.Of(atom.Traits);
        }
        return sorted.Length == 0 ? Empty : new AtomBucket(all, sorted.Length, counts);
    }

    public override PackedAtom? Find(Bytes32 place, AtomKey key, AtomDictionary words)
    {
        for (var at = 0; at < bytes.Length;)
        {
            var (length, prefix) = PackedAtom.Peek(bytes.AsSpan(at));
            if (prefix == key.Id.Data.Prefix && PackedAtom.At(bytes.AsMemory(at), words) is var atom && atom.Key == key)
                return atom;
            at += length;
        }
        return null;
    }

    public override IEnumerable<PackedAtom> Atoms(AtomDictionary words, AtomFilter filter = AtomFilter.All)
    {
        for (var at = 0; at < bytes.Length;)
        {
            var atom = PackedAtom.At(bytes.AsMemory(at), words);
            at += atom.Entry.Length;
            if (filter == AtomFilter.All || AtomCounts.Of(atom.Traits)[filter] > 0)
                yield return atom;
        }
    }

    public override AtomNode With(ReadOnlySpan<AtomEdit> edits, int bit, AtomDictionary words)
    {
        if (edits.Length > Max)
            return Split(bit, words).With(edits, bit, words);
        var bucket = this;
        foreach (var edit in edits)
            bucket = bucket.With(edit, words);
        return bucket.Shape(bit, words);
    }

    /// <summary>Splits the atoms by one bit of their trie keys.</summary>
    public AtomBranch Split(int bit, AtomDictionary words)
    {
        var (low, high) = (Scratch.Rent(), Scratch.Rent());
        var (highEntries, highCounts) = (0, default(AtomCounts));
        foreach (var atom in Atoms(words))
        {
            var isHigh = AtomMap.PlaceOf(atom.Key).Bit(bit);
            (isHigh ? high : low).Write(atom.Entry.Span);
            if (isHigh)
                (highEntries, highCounts) = (highEntries + 1, highCounts + AtomCounts.Of(atom.Traits));
        }
        return new AtomBranch(Side(Scratch.Finish(low), entries - highEntries, Counts - highCounts),
            Side(Scratch.Finish(high), highEntries, highCounts), bit);

        static AtomBucket Side(byte[] packed, int count, AtomCounts counts)
            => count == 0 ? Empty : new(packed, count, counts);
    }

    /// <summary>Merges two buckets.</summary>
    public AtomBucket Join(AtomBucket other, AtomDictionary words)
        => entries == 0 ? other : other.Entries == 0 ? this : Of(Atoms(words).Concat(other.Atoms(words)));

    AtomNode Shape(int bit, AtomDictionary words)
    {
        if (entries <= Max)
            return this;
        var sides = Split(bit, words);
        return new AtomBranch(
            ((AtomBucket)sides.Low).Shape(bit + 1, words), ((AtomBucket)sides.High).Shape(bit + 1, words), bit);
    }

    AtomBucket With(AtomEdit edit, AtomDictionary words)
    {
        var (at, old) = Seek(edit.Key, words);
        if (old is null && edit.Atom is null)
            return this;
        var entry = edit.Atom?.Entry ?? default;
        return new AtomBucket([.. bytes.AsSpan(0, at), .. entry.Span, .. bytes.AsSpan(at + (old?.Entry.Length ?? 0))],
            entries - (old is null ? 0 : 1) + (edit.Atom is null ? 0 : 1),
            Counts - AtomCounts.Of(old?.Traits) + AtomCounts.Of(edit.Atom?.Traits));
    }

    /// <summary>The offset of an atom, or its insertion point.</summary>
    (int At, PackedAtom? Atom) Seek(AtomKey key, AtomDictionary words)
    {
        for (var at = 0; at < bytes.Length;)
        {
            var atom = PackedAtom.At(bytes.AsMemory(at), words);
            if (atom.Key.CompareTo(key) is >= 0 and var order)
                return (at, order == 0 ? atom : null);
            at += atom.Entry.Length;
        }
        return (bytes.Length, null);
    }
}
