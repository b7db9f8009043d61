namespace QuilActors.Protocols.Hypergraph;

/// <summary>The buffer pool of one index, with FIFO eviction. A page that cannot be written stays loaded.</summary>
/// <param name="pages">All pages of the index, whose space is freed when it is no longer referenced.</param>
sealed class IndexBuffers(IPageFile file, int capacity, List<IndexPage> pages)
{
    /// <summary>More than one operation loads, so that the pool shrinks again after a full disk.</summary>
    const int EvictedAtOnce = 4;

    readonly Queue<IndexPage> _loaded = new(pages);
    byte[]? _spare;

    ~IndexBuffers() => pages.ForEach(MarkDirty);

    public void Add(IndexPage page) => _loaded.Enqueue(page);

    public void Load(IndexPage page)
    {
        if (page.Buffer is not null)
            return;
        var buffer = _spare?.Length >= page.Length ? _spare : new byte[Math.Max(page.Length, IPageFile.SlotBytes)];
        if (page.Handle is { } handle)
            file.Read(handle, buffer.AsSpan(0, page.Length));
        (page.Buffer, _spare) = (buffer, null);
        Add(page);
    }

    /// <summary>Frees the copy in the file.</summary>
    public void MarkDirty(IndexPage page)
    {
        if (page.Handle is { } handle)
            file.Free(handle);
        page.Handle = null;
    }

    /// <summary>Evicts pages beyond the capacity. No page may be in use.</summary>
    public void Trim()
    {
        for (var i = 0; i < EvictedAtOnce && _loaded.Count > capacity; i++)
        {
            var page = _loaded.Dequeue();
            if (page.Length > 0 && (page.Handle ??= file.TryWrite(page.Buffer.AsSpan(0, page.Length))) is null)
            {
                Add(page);
                return;
            }
            (_spare, page.Buffer) = (page.Buffer!.Length == IPageFile.SlotBytes ? page.Buffer : _spare, null);
        }
    }
}
