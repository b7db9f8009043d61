using System.Collections.Concurrent;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Tests.Hypergraph;

/// <summary>A page file that can be full. Reading a freed page throws.</summary>
sealed class MemoryPageFile : IPageFile
{
    readonly ConcurrentDictionary<int, byte[]> _pages = new();

    public bool IsFull { get; set; }

    public int Writes { get; private set; }

    public long Bytes => _pages.Values.Sum(static page => (long)page.Length);

    public IndexStore Store => new(this);

    public int? TryWrite(ReadOnlySpan<byte> page)
    {
        if (IsFull)
            return null;
        _pages[++Writes] = page.ToArray();
        return Writes;
    }

    public void Read(int handle, Span<byte> page) => _pages[handle].CopyTo(page);

    public void Free(int handle) => _pages.TryRemove(handle, out _);
}
