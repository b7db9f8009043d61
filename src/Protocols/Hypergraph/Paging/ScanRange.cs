using System.Buffers.Binary;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The keys from <paramref name="From"/> up to, but excluding, <paramref name="To"/>.</summary>
readonly record struct ScanRange(byte[] From, byte[] To, bool IsDescending = false)
{
    /// <summary>Above all keys, since those of this length contain UTF-8.</summary>
    static readonly byte[] End = [.. Enumerable.Repeat(byte.MaxValue, 160)];

    public bool IsEmpty => From.AsSpan().SequenceCompareTo(To) >= 0;

    /// <param name="from">A whole key; smaller keys are left out.</param>
    public static ScanRange Under(byte[] prefix, byte[]? from = null)
    {
        var last = prefix.AsSpan().LastIndexOfAnyExcept(byte.MaxValue);
        return new ScanRange(from.AsSpan().SequenceCompareTo(prefix) > 0 ? from! : prefix,
            last < 0 ? End : [.. prefix.AsSpan(0, last), (byte)(prefix[last] + 1)]);
    }

    /// <summary>What is left once a scan has returned a key.</summary>
    public ScanRange After(byte[] key) => IsDescending ? this with { To = key } : this with { From = [.. key, 0] };

    /// <summary>Negative if a scan returns the first key earlier.</summary>
    public int Compare(byte[] one, byte[] other)
        => IsDescending ? other.AsSpan().SequenceCompareTo(one) : one.AsSpan().SequenceCompareTo(other);

    public IEnumerable<BufferedRow> Of(SortedSet<BufferedRow> rows)
    {
        if (IsEmpty || rows.Count == 0)
            return [];
        var (view, to) = (rows.GetViewBetween(new BufferedRow(From), new BufferedRow(To)), To);
        return (IsDescending ? view.Reverse() : view).Where(row => !row.Key.AsSpan().SequenceEqual(to));
    }
}

/// <summary>A row in memory.</summary>
sealed class BufferedRow(byte[] key)
{
    /// <summary>Decides most comparisons, which then need not load the key.</summary>
    readonly ulong _prefix = key.Length < sizeof(ulong) ? PaddedPrefix(key) : BinaryPrimitives.ReadUInt64BigEndian(key);

    public static IComparer<BufferedRow> ByKey { get; } = new KeyOrder();

    public byte[] Key { get; } = key;

    /// <summary>Null if the row is deleted.</summary>
    public byte[]? Value { get; set; }

    /// <summary>The file has an older value.</summary>
    public bool IsStored { get; set; }

    static ulong PaddedPrefix(byte[] key)
    {
        Span<byte> padded = stackalloc byte[sizeof(ulong)];
        key.CopyTo(padded);
        return BinaryPrimitives.ReadUInt64BigEndian(padded);
    }

    sealed class KeyOrder : IComparer<BufferedRow>
    {
        public int Compare(BufferedRow? x, BufferedRow? y) => x!._prefix != y!._prefix
            ? x._prefix.CompareTo(y._prefix) : x.Key.AsSpan().SequenceCompareTo(y.Key);
    }
}
