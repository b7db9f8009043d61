namespace QuilActors.Protocols.Hypergraph;

/// <summary>Creates the collections for derived data that grows with the number of objects. Thread-safe.</summary>
/// <param name="file">Null to keep them in memory.</param>
/// <param name="bufferedPages">The pages that each index keeps in memory. The operating system caches the rest.</param>
sealed class IndexStore(IPageFile? file, int bufferedPages = 32)
{
    public static IndexStore InMemory { get; } = new(null);

    public OrderedIndex CreateIndex() => new(file, bufferedPages);

    public StoredArray<T> Store<T>(ReadOnlySpan<T> items) where T : unmanaged => new(file, items);

    /// <returns>Null if there is a file and it cannot take the items.</returns>
    public StoredArray<T>? TryStore<T>(ReadOnlySpan<T> items) where T : unmanaged
        => Store(items) is var stored && (file is null || stored.IsInFile) ? stored : null;
}
