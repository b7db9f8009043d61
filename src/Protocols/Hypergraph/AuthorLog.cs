using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Shelves;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>One author's log: the batches after the snapshot.</summary>
sealed class AuthorLog(ulong start, Bytes32 startHash)
{
    /// <summary>The sequence number of the last compacted batch.</summary>
    public ulong Start { get; private set; } = start;

    public List<LoggedBatch> Batches { get; } = [];

    public ulong End => Start + (ulong)Batches.Count;

    public Bytes32 EndHash => HashOf(End);

    /// <summary>Null if the batch is compacted or does not exist yet.</summary>
    public LoggedBatch? this[ulong sequence]
        => sequence > Start && sequence <= End ? Batches[(int)(sequence - Start) - 1] : null;

    /// <summary>Appends a batch and shrinks the previous one, which has normally been replicated by now.</summary>
    public void Add(Batch batch)
    {
        Batches.LastOrDefault()?.Shrink();
        Batches.Add(new LoggedBatch(batch));
    }

    public Bytes32 HashOf(ulong sequence) => sequence == Start ? startHash : this[sequence]!.Hash;

    public List<LoggedBatch> Between(ulong after, ulong to)
        => Batches.GetRange((int)(after - Start), (int)(to - after));

    public void Fold(ulong to)
    {
        startHash = HashOf(to);
        Batches.RemoveRange(0, (int)(to - Start));
        Start = to;
    }
}

/// <summary>A retained batch that a peer may still request. It is in memory until a flush moves it to a file.</summary>
sealed class LoggedBatch(Batch batch)
{
    const int ManyOps = 256;

    volatile object _where = batch;
    long _offset;

    public Bytes32 Hash { get; } = batch.Hash;

    public int Length { get; } = batch.Length;

    /// <summary>The timestamp of the first op; null if there is none.</summary>
    public ulong? Hlc { get; } = batch.Ops.Count > 0 ? batch.Ops[0].Hlc : null;

    /// <summary>It adds or removes an atom that may name a blob.</summary>
    public bool MayChangeBlobs { get; } = batch.Ops.Any(
        static op => op.Body is RemoveAtom or AddAtom { Content.TypeIri: not Statements.Type });

    public bool IsInMemory => _where is not IAtomFile;

    /// <summary>The canonical encoding. Thread-safe.</summary>
    public ReadOnlyMemory<byte> Bytes => _where is ReadOnlyMemory<byte> kept ? kept : Read().Bytes;

    public Batch Read()
    {
        var where = _where;
        if (where is not IAtomFile file)
            return where as Batch ?? Parse(((ReadOnlyMemory<byte>)where).Span)!;
        var bytes = new byte[Length];
        file.Read(_offset, bytes);
        return Parse(bytes) ?? throw file.Damaged();
    }

    /// <summary>Keeps only the encoding of a large batch, which takes a third of the memory of its objects.</summary>
    public void Shrink()
    {
        if (_where is Batch { Ops.Count: >= ManyOps } whole)
            _where = whole.Bytes;
    }

    public void MoveTo(IAtomFile file, long offset) => (_offset, _where) = (offset, file);

    Batch? Parse(ReadOnlySpan<byte> bytes)
        => Batch.TryRead(bytes, out var read, out _) && read!.Hash == Hash ? read : null;
}
