namespace QuilActors.Protocols.Hypergraph;

/// <summary>Temporary disk space for derived data. Nothing in it outlives the process. Thread-safe.</summary>
interface IPageFile
{
    /// <summary>Space is allocated in multiples of this size.</summary>
    const int SlotBytes = 4096;

    /// <param name="page">Not empty.</param>
    /// <returns>The page's handle; null if it cannot be written, so that the caller must keep it in memory.</returns>
    int? TryWrite(ReadOnlySpan<byte> page);

    /// <param name="page">As long as the page that was written.</param>
    void Read(int handle, Span<byte> page);

    void Free(int handle);
}
