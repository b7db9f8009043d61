namespace QuilActors.Protocols.Hypergraph;

/// <summary>Names an index file by its owner, and by that owner's shard or generation of shards.</summary>
readonly record struct IndexName(string Owner, uint Number = 0);

/// <param name="IsCleared">The stored rows are deleted first.</param>
/// <param name="Rows">In ascending order. A null value deletes the row.</param>
sealed record TableChanges(string Table, bool IsCleared, IReadOnlyCollection<BufferedRow> Rows);

/// <summary>An index file was unreadable and has been deleted. Its owner must rebuild it.</summary>
sealed class IndexDamagedException(string message, Exception? cause = null) : IOException(message, cause);

/// <summary>The index files of a node. Thread-safe.</summary>
interface IIndexFolder
{
    IReadOnlyList<IndexName> List();

    /// <summary>Never fails. The file is created by its first write.</summary>
    IIndexFile Open(IndexName name);
}

/// <summary>Ordered tables and a header that change atomically. A crash may undo the newest writes. Reads and writes
/// of rows may throw <see cref="IndexDamagedException"/>.</summary>
interface IIndexFile
{
    /// <returns>Null if the file is missing or unusable.</returns>
    byte[]? ReadHeader();

    byte[]? Find(string table, byte[] key);

    List<(byte[] Key, byte[] Value)> Read(string table, ScanRange range, int max);

    /// <returns>False if the disk refused, and nothing has changed.</returns>
    bool TryWrite(IReadOnlyList<TableChanges> changes, byte[] header);

    /// <summary>Deletes the file. The next write creates a new one.</summary>
    void Delete();

    void Close();
}
