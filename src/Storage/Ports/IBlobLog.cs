namespace QuilActors.Storage.Ports;

/// <summary>A redo log in the node's journal, for blobs whose file is not synced yet. It has no commits of its own: its
/// changes are part of the next commit of any event. Thread-safe.</summary>
interface IBlobLog
{
    /// <summary>The number of the newest blob.</summary>
    long Position { get; }

    /// <summary>Returns the blobs that the last process left in the log, once.</summary>
    IReadOnlyList<byte[]> TakeRecovered();

    /// <param name="blob">Must not change afterwards.</param>
    void Add(ReadOnlyMemory<byte> blob);

    /// <summary>Drops the blobs up to a position, which are durable elsewhere.</summary>
    void Trim(long position);
}
