namespace QuilActors.Protocols.Hypergraph;

/// <summary>Creates the collections for derived data that grows with the number of objects. Thread-safe.</summary>
/// <param name="file">For arrays, which do not outlive the process; null to keep them in memory.</param>
/// <param name="folder">For databases; null to keep them in memory.</param>
/// <param name="bufferBytes">The changes that each database collects for one commit.</param>
sealed class IndexStore(IPageFile? file, IIndexFolder? folder = null, long bufferBytes = 4 << 20)
{
    public static IndexStore InMemory { get; } = new(null);

    public bool IsPersistent => folder is not null;

    public IndexDatabase Open(IndexName name) => new(folder?.Open(name), bufferBytes);

    /// <summary>An owner's databases that have a file.</summary>
    public IEnumerable<IndexName> List(string owner) => folder?.List().Where(name => name.Owner == owner) ?? [];

    /// <summary>Deletes an owner's databases whose numbers match.</summary>
    public void Remove(string owner, Func<uint, bool> isObsolete)
    {
        foreach (var obsolete in List(owner).Where(name => isObsolete(name.Number)).Select(name => folder!.Open(name)))
        {
            obsolete.Delete();
            obsolete.Close();
        }
    }

    public StoredArray<T> Store<T>(ReadOnlySpan<T> items) where T : unmanaged => new(file, items);

    /// <returns>Null if there is a file and it cannot take the items.</returns>
    public StoredArray<T>? TryStore<T>(ReadOnlySpan<T> items) where T : unmanaged
        => Store(items) is var stored && (file is null || stored.IsInFile) ? stored : null;
}
