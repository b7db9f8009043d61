using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit;

/// <summary>A holder's disk for one thread. Tests damage it by changing its collections.</summary>
sealed class MemoryHolderDisk : IHolderDisk
{
    public SortedDictionary<Bytes32, byte[]> Pieces { get; private init; } = [];

    public SortedDictionary<(Bytes32 Root, long Batch), byte[]> Trash { get; private init; } = [];

    public bool HasPieces => Pieces.Count > 0;

    public byte[] State
    {
        get;
        set
        {
            Writable();
            field = value;
        }
    } = [];

    public List<byte[]> Log { get; private set; } = [];

    public long FreeBytes { get; set; } = 1L << 40;

    /// <summary>While set, every write fails.</summary>
    public bool IsBroken { get; set; }

    /// <summary>A copy, with which a holder can be rolled back.</summary>
    public MemoryHolderDisk Copy()
        => new() { Pieces = new(Pieces), Trash = new(Trash), State = State, Log = [.. Log], FreeBytes = FreeBytes };

    public void Write(Bytes32 root, ReadOnlyMemory<byte> piece) => Writable().Pieces[root] = piece.Length <= FreeBytes
        ? piece.ToArray() : throw new HolderDiskException("the disk is full", isFull: true);

    public bool TryRead(Bytes32 root, int offset, Span<byte> destination, long? batch = null)
        => (batch is { } number ? Trash.GetValueOrDefault((root, number)) : Pieces.GetValueOrDefault(root)) is { } piece
            && offset + destination.Length <= piece.Length
            && piece.AsSpan(offset, destination.Length).TryCopyTo(destination);

    public bool Contains(Bytes32 root) => Pieces.ContainsKey(root);

    public void Delete(Bytes32 root, long? batch = null)
        => _ = batch is { } number ? Writable().Trash.Remove((root, number)) : Writable().Pieces.Remove(root);

    public int? MoveToTrash(Bytes32 root, long batch)
        => Writable().Pieces.Remove(root, out var piece) ? (Trash[(root, batch)] = piece).Length : null;

    public void MoveFromTrash(Bytes32 root, long batch)
    {
        if (Writable().Trash.Remove((root, batch), out var piece))
            Pieces[root] = piece;
    }

    public IReadOnlyList<(PieceEntry Piece, long Batch)> ListTrash()
        => [.. Trash.Select(static one => (new PieceEntry(one.Key.Root, one.Value.Length), one.Key.Batch))];

    public IReadOnlyList<PieceEntry> List(byte first) => [.. Pieces.Where(piece => piece.Key.Prefix >> 56 == first)
        .Select(static piece => new PieceEntry(piece.Key, piece.Value.Length))];

    public void ReadLog(Action<byte[]> apply) => Log.ForEach(apply);

    public void AppendLog(byte[] record) => Writable().Log.Add(record);

    public void ReplaceLog(IEnumerable<byte[]> records) => Writable().Log = [.. records];

    MemoryHolderDisk Writable() => IsBroken ? throw new HolderDiskException("the disk is broken") : this;
}
