namespace QuilActors.Storage.Graphs;

/// <summary>Says in memory that a file has nothing for a pattern. A statement lies in the shard of its hash, so without
/// this each lookup would be one in every file. It is a Bloom filter in which all bits of a term are in one word: some
/// for the term, for its place in a statement, and for that place beside a predicate. Bits are only ever set, by one
/// thread, so it stays true of earlier snapshots. Too many rows make it say "perhaps" more often.</summary>
/// <param name="rows">That will be added at first.</param>
/// <param name="bytesMax">Of its memory; it takes 8 for a row until then.</param>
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

    /// <summary>A new one would be larger, or rid of many rows that are gone.</summary>
    public bool IsWorn => _added > 2 * Math.Max(WordsMin, rows);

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

    /// <summary>In any place.</summary>
    public bool MayHave(long term) => MayHave(Probe.For(term));

    void Set(Probe probe) => WordOf(probe.Term) |= probe.Bits;

    ref ulong WordOf(long term)
        => ref _words[(ulong)(uint)(term >> (TermNumbers.Bits - 32)) * (ulong)_words.Length >> 32];

    /// <summary>The same for all files. The default one asks for nothing.</summary>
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
