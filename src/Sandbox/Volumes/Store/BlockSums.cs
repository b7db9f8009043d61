namespace QuilActors.Sandbox.Volumes;

/// <summary>The hash of each block of a file that lies on the local disk. They stay in memory, so that a lost write
/// cannot take a block's hash with it. Zero stands for a block of zeros. Offsets are multiples of a block.</summary>
sealed class BlockSums
{
    const int Block = VolumeState.BlockBytes, PageBlocks = 64;
    const long PageBytes = PageBlocks * Block;

    /// <summary>Most files have only this page, which is as short as they are.</summary>
    ulong[] _first = [];
    Dictionary<long, ulong[]>? _pages;
    SortedSet<long>? _numbers;

    public ulong this[long offset]
    {
        get => PageOf(offset / PageBytes) is var page && IndexOf(offset) < page.Length ? page[IndexOf(offset)] : 0;
        set
        {
            var (number, index) = (offset / PageBytes, IndexOf(offset));
            var page = PageOf(number);
            if (index >= page.Length && value == 0)
                return;
            page = index < page.Length ? page : Grow(number, index);
            page[index] = value;
            if (value == 0 && number > 0 && !page.AsSpan().ContainsAnyExcept(0UL) && _pages!.Remove(number))
                _numbers!.Remove(number);
        }
    }

    /// <returns>The first block from this offset on that has a hash; null if there is none.</returns>
    public long? Next(long offset)
    {
        var number = offset / PageBytes;
        if (FirstIn(number, IndexOf(offset)) is { } near)
            return near;
        return _numbers?.Max > number ? FirstIn(_numbers.GetViewBetween(number + 1, long.MaxValue).Min, 0) : null;
    }

    public ContentSum SumOf(long from, long to)
    {
        var sum = default(ContentSum);
        for (var at = from; at < to; at += Block)
            sum += ContentSum.OfBlock(this[at]);
        return sum;
    }

    public void Set(long from, ReadOnlySpan<ulong> hashes)
    {
        for (var index = hashes.Length - 1; index >= 0; index--)
            this[from + ((long)index * Block)] = hashes[index];
    }

    public void Clear(long from, long to)
    {
        for (var at = from; at < to; at += Block)
            this[at] = 0;
    }

    static int IndexOf(long offset) => (int)(offset % PageBytes / Block);

    ulong[] PageOf(long number) => number == 0 ? _first : _pages?.GetValueOrDefault(number) ?? [];

    long? FirstIn(long number, int index) => PageOf(number) is var page && index < page.Length
        && page.AsSpan(index).IndexOfAnyExcept(0UL) is >= 0 and var found
            ? (number * PageBytes) + ((long)(index + found) * Block) : null;

    ulong[] Grow(long number, int index)
    {
        if (number == 0)
        {
            Array.Resize(ref _first, Math.Min(PageBlocks, Math.Max(index + 1, 2 * _first.Length)));
            return _first;
        }
        (_numbers ??= []).Add(number);
        return (_pages ??= [])[number] = new ulong[PageBlocks];
    }
}
