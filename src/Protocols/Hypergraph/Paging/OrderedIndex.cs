using System.Runtime.InteropServices;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A B+ tree of two levels. The leaves are in a page file, and the root in memory takes about 100 bytes for
/// each. A lookup therefore reads at most one page.</summary>
sealed class OrderedIndex : IOrderedIndex
{
    readonly List<IndexPage> _pages = [new([])];
    readonly IndexBuffers? _buffers;
    long _changes;

    public OrderedIndex(IPageFile? file, int bufferedPages)
        => _buffers = file is null ? null : new IndexBuffers(file, bufferedPages, _pages);

    public long Count { get; private set; }

    public byte[]? Find(ReadOnlySpan<byte> key)
        => Open(PageOf(key)) is var page && page.Seek(key) is (var at, _, true) ? page.ValueAt(at).ToArray() : null;

    /// <summary>Reads a value of <see cref="PutRow"/>.</summary>
    public T? FindRow<T>(ReadOnlySpan<byte> key) where T : unmanaged => RowOf<T>(Find(key));

    /// <summary>Stores a struct in its memory layout, which only this process will read.</summary>
    /// <returns>The value that was replaced, if any.</returns>
    public T? PutRow<T>(ReadOnlySpan<byte> key, T row) where T : unmanaged
        => RowOf<T>(Put(key, MemoryMarshal.AsBytes(new ReadOnlySpan<T>(in row))));

    public T? RemoveRow<T>(ReadOnlySpan<byte> key) where T : unmanaged => RowOf<T>(Remove(key));

    public IEnumerable<(byte[] Key, T Row)> ScanRows<T>(byte[] prefix, byte[]? from = null) where T : unmanaged
        => Scan(prefix, from).Select(static entry => (entry.Key, MemoryMarshal.Read<T>(entry.Value)));

    public byte[]? Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var number = PageOf(key);
        var page = Open(number);
        var (at, _, isFound) = page.Seek(key);
        if (isFound && page.ValueAt(at).SequenceEqual(value))
            return value.ToArray();
        MarkDirty(page);
        var replaced = isFound ? page.RemoveAt(at) : null;
        if (page.Count > 1 && page.Length + IndexPage.SizeOf(key, value) > IPageFile.SlotBytes)
        {
            _pages.Insert(number + 1, page.Split());
            _buffers?.Add(_pages[number + 1]);
            page = _pages[PageOf(key)];
            at = page.Seek(key).At;
        }
        page.Insert(at, key, value);
        Count += isFound ? 0 : 1;
        return replaced;
    }

    public byte[]? Remove(ReadOnlySpan<byte> key)
    {
        var number = PageOf(key);
        var page = Open(number);
        if (page.Seek(key) is not (var at, _, true))
            return null;
        MarkDirty(page);
        var removed = page.RemoveAt(at);
        Count--;
        if (!TryMerge(number))
            TryMerge(number + 1);
        return removed;
    }

    public IEnumerable<(byte[] Key, byte[] Value)> Scan(byte[] prefix, byte[]? from = null)
    {
        var (number, at) = Seek(from.AsSpan().SequenceCompareTo(prefix) > 0 ? from : prefix);
        while (number < _pages.Count)
        {
            if (at == _pages[number].Length)
            {
                (number, at) = (number + 1, 0);
                continue;
            }
            var (page, changes) = (Open(number), _changes);
            if (!page.KeyAt(at).StartsWith(prefix))
                yield break;
            var (key, value) = (page.KeyAt(at).ToArray(), page.ValueAt(at).ToArray());
            at = page.After(at);
            yield return (key, value);
            if (changes != _changes)
                (number, at) = Seek([.. key, 0]);
        }
    }

    /// <summary>The number of keys from one key up to, but excluding, a later one. Reads at most two pages.</summary>
    public int CountBetween(ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        var (first, last) = (PageOf(from), PageOf(to));
        var count = Open(last).Seek(to).Before - Open(first).Seek(from).Before;
        for (; first < last; first++)
            count += _pages[first].Count;
        return count;
    }

    /// <summary>The value that a scan from a key would return at this position. Reads at most two pages.</summary>
    public T RowAt<T>(ReadOnlySpan<byte> from, int position) where T : unmanaged
    {
        var number = PageOf(from);
        for (position += Open(number).Seek(from).Before; position >= _pages[number].Count; number++)
            position -= _pages[number].Count;
        var page = Open(number);
        return MemoryMarshal.Read<T>(page.ValueAt(page.OffsetOf(position)));
    }

    static T? RowOf<T>(byte[]? value) where T : unmanaged => value is null ? null : MemoryMarshal.Read<T>(value);

    (int Number, int At) Seek(ReadOnlySpan<byte> key)
    {
        var number = PageOf(key);
        return (number, Open(number).Seek(key).At);
    }

    int PageOf(ReadOnlySpan<byte> key)
    {
        var (low, high) = (1, _pages.Count);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (key.SequenceCompareTo(_pages[middle].LowerBound) >= 0) low = middle + 1;
            else high = middle;
        }
        return low - 1;
    }

    // The page stays loaded until the next call.
    IndexPage Open(int number)
    {
        _buffers?.Trim();
        _buffers?.Load(_pages[number]);
        return _pages[number];
    }

    void MarkDirty(IndexPage page)
    {
        _buffers?.Load(page);
        _buffers?.MarkDirty(page);
        _changes++;
    }

    // Merges a page into the one before it, if either is empty or both are sparse.
    bool TryMerge(int number)
    {
        if (number == 0 || number == _pages.Count)
            return false;
        var (lower, upper) = (_pages[number - 1], _pages[number]);
        if (lower.Count > 0 && upper.Count > 0 && lower.Length + upper.Length > IPageFile.SlotBytes / 2)
            return false;
        MarkDirty(lower);
        MarkDirty(upper);
        upper.MoveTo(lower, kept: 0);
        _pages.RemoveAt(number);
        return true;
    }
}
