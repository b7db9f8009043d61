namespace QuilActors.Storage.Graphs;

/// <summary>A blocked Bloom filter over one index file. Statements are sharded by hash, so without it every lookup
/// would visit every file. All bits of a term lie in one word and cover the term, its position in a statement, and that
/// position with a predicate. One thread sets bits and none is cleared, so the filter stays valid for older snapshots.
/// Overfilling raises the false positive rate.</summary>
/// <param name="rows">The expected row count.</param>
/// <param name="bytesMax">The size limit; below it the filter takes 8 bytes per row.</param>
sealed class TermFilter(long rows, int bytesMax)
{
    const int WordsMin = 256;

    readonly ulong[] _words = new ulong[Math.Max(WordsMin, Math.Min(rows, bytesMax / sizeof(ulong)))];
    long _added;

    public enum Place
    {
        Subject = 1,
        Predicate,
        Object,
        Graph,
    }

    /// <summary>Whether to rebuild the filter, to enlarge it or to drop deleted rows.</summary>
    public bool NeedsRebuild => _added > 2 * Math.Max(WordsMin, rows);

    public void Add(IndexRow row)
    {
        _added++;
        Set(Probe.For(row.S, Place.Subject, row.P));
        Set(Probe.For(row.P, Place.Predicate, null));
        Set(Probe.For(row.O, Place.Object, row.P));
        if (row.G != IndexSchema.DefaultGraph)
            Set(Probe.For(row.G, Place.Graph, row.P));
    }

    public bool MayHave(Probe probe) => (WordOf(probe.Term) & probe.Bits) == probe.Bits;

    /// <summary>Whether the term may occur in any position.</summary>
    public bool MayHave(long term) => MayHave(Probe.For(term));

    void Set(Probe probe) => WordOf(probe.Term) |= probe.Bits;

    ref ulong WordOf(long term)
        => ref _words[(ulong)(uint)(term >> (TermNumbers.Bits - 32)) * (ulong)_words.Length >> 32];

    /// <summary>A precomputed lookup, valid for all files. The default value matches everything.</summary>
    public readonly record struct Probe(long Term, ulong Bits)
    {
        public static Probe For(long term) => new(term, Two((ulong)term << 52));

        public static Probe For(long term, Place place, long? predicate)
        {
            var hash = IndexRow.Mix((ulong)term + (ulong)place);
            return new Probe(
                term, For(term).Bits | Two(hash) | (predicate is { } one ? Two(IndexRow.Mix(hash + (ulong)one)) : 0));
        }

        static ulong Two(ulong hash) => 1ul << (int)(hash >> 58) | 1ul << (int)(hash >> 52);
    }
}
