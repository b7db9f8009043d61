namespace QuilActors.Protocols.Hypergraph.Lsm;

/// <summary>A blocked Bloom filter over the trie key prefixes of a sorted run. With 10 bits per row it spares about
/// 98 % of the reads for absent atoms, such as each new statement of a bulk load.</summary>
sealed class RunFilter
{
    const int BitsPerRow = 10;

    readonly ulong[] _words;

    public RunFilter(ReadOnlySpan<SortedRunTag> tags)
    {
        _words = new ulong[tags.Length * BitsPerRow / 64 + 1];
        foreach (var tag in tags)
        {
            var (word, bits) = Locate(tag.Top);
            _words[word] |= bits;
        }
    }

    public bool MayContain(uint top) => Locate(top) is var (word, bits) && (_words[word] & bits) == bits;

    // The prefixes of a run share their first bits, so they are mixed by Fibonacci hashing.
    (int Word, ulong Bits) Locate(uint top)
    {
        var hash = unchecked(top * 0x9E3779B97F4A7C15UL);
        return ((int)((hash >> 48) * (ulong)_words.Length >> 16), Bit(24) | Bit(30) | Bit(36) | Bit(42));

        ulong Bit(int from) => 1UL << (int)(hash >> from & 63);
    }
}
