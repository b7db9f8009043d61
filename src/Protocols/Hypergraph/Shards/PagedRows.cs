namespace QuilActors.Protocols.Hypergraph;

/// <summary>A long list stored in pages that never move. One thread writes; others may read the rows that were
/// published to them. Unwritten rows have the default value.</summary>
sealed class PagedRows<T>
    where T : struct
{
    const int PageBits = 7, Last = (1 << PageBits) - 1;

    static readonly T None;

    volatile T[]?[] _pages = [];

    /// <summary>The highest written index plus one.</summary>
    public int Count { get; private set; }

    public ref readonly T this[int row]
        => ref _pages is var pages && row >> PageBits < pages.Length && pages[row >> PageBits] is { } page
            ? ref page[row & Last]
            : ref None;

    /// <returns>Its number.</returns>
    public int Add(in T value)
    {
        Set(Count, value);
        return Count - 1;
    }

    public void Set(int row, in T value)
    {
        var pages = _pages;
        if (row >> PageBits >= pages.Length)
        {
            Array.Resize(ref pages, 2 * (row >> PageBits) + 1);
            _pages = pages;
        }
        (pages[row >> PageBits] ??= new T[Last + 1])[row & Last] = value;
        Count = Math.Max(Count, row + 1);
    }
}
