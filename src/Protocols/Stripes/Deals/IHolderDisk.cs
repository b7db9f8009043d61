using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A holder's disk failed or is full.</summary>
sealed class HolderDiskException(string message, bool isFull = false, Exception? inner = null)
    : Exception(message, inner)
{
    public HolderFault Fault => isFull ? HolderFault.Full : HolderFault.DiskError;
}

/// <summary>The pieces of one deal and the log that lists them. Calls block, and writes are atomic and durable when
/// they return. Pieces may be used from several threads. Any call may throw <see cref="HolderDiskException"/>.
/// </summary>
interface IHolderDisk
{
    /// <summary>The space for further pieces.</summary>
    long FreeBytes { get; }

    /// <summary>Stores or replaces a piece.</summary>
    void Write(Bytes32 root, ReadOnlyMemory<byte> piece);

    /// <summary>False if the piece is absent or too short.</summary>
    bool TryRead(Bytes32 root, int offset, Span<byte> destination);

    void Delete(Bytes32 root);

    /// <summary>The stored pieces whose root begins with this byte.</summary>
    IReadOnlyList<PieceEntry> List(byte first);

    /// <summary>Call this before writing to the log.</summary>
    void ReadLog(Action<byte[]> apply);

    void AppendLog(byte[] record);

    void ReplaceLog(IEnumerable<byte[]> records);
}
