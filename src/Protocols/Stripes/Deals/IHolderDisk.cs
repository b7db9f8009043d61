using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A holder's disk failed or is full.</summary>
sealed class HolderDiskException(string message, bool isFull = false, Exception? inner = null)
    : Exception(message, inner)
{
    public HolderFault Fault => isFull ? HolderFault.Full : HolderFault.DiskError;

    public string? Remedy { get; init; }

    /// <summary>What to tell the operator.</summary>
    public string Problem => Remedy is null ? Message : $"{Message}; {Remedy}";
}

/// <summary>The pieces of one deal and the log that lists them. Calls block, and writes are atomic and durable when
/// they return. Pieces may be used from several threads. Any call may throw <see cref="HolderDiskException"/>.
/// </summary>
interface IHolderDisk
{
    /// <summary>The space for further pieces.</summary>
    long FreeBytes { get; }

    /// <summary>Whether any piece is stored outside the trash, listed or not.</summary>
    bool HasPieces { get; }

    /// <summary>An encoded <see cref="DealState"/>; empty if it is missing or damaged.</summary>
    byte[] State { get; set; }

    /// <summary>Stores or replaces a piece.</summary>
    void Write(Bytes32 root, ReadOnlyMemory<byte> piece);

    /// <summary>False if the piece is absent or too short.</summary>
    /// <param name="batch">The batch of the trash to read from; null for a piece outside it.</param>
    bool TryRead(Bytes32 root, int offset, Span<byte> destination, long? batch = null);

    bool Contains(Bytes32 root);

    void Delete(Bytes32 root, long? batch = null);

    /// <returns>The piece's length; null if it is absent.</returns>
    int? MoveToTrash(Bytes32 root, long batch);

    /// <summary>Does nothing if the batch lacks the piece.</summary>
    void MoveFromTrash(Bytes32 root, long batch);

    IReadOnlyList<(PieceEntry Piece, long Batch)> ListTrash();

    /// <summary>The stored pieces whose root begins with this byte.</summary>
    IReadOnlyList<PieceEntry> List(byte first);

    /// <summary>Call this before writing to the log.</summary>
    void ReadLog(Action<byte[]> apply);

    void AppendLog(byte[] record);

    void ReplaceLog(IEnumerable<byte[]> records);
}
