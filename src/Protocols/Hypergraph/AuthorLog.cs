using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Shelves;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>An author's batches behind the past.</summary>
sealed class AuthorLog(ulong start, Bytes32 startHash)
{
    /// <summary>Number of the last batch in the past.</summary>
    public ulong Start { get; private set; } = start;

    public List<LoggedBatch> Batches { get; } = [];

    public ulong End => Start + (ulong)Batches.Count;

    public Bytes32 EndHash => HashOf(End);

    /// <summary>Null for those that are past or to come.</summary>
    public LoggedBatch? this[ulong sequence]
        => sequence > Start && sequence <= End ? Batches[(int)(sequence - Start) - 1] : null;

    /// <summary>The one before it has been sent to the others by now, if they keep up.</summary>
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

/// <summary>A batch that somebody may still ask for: in memory at first, later in a file.</summary>
sealed class LoggedBatch(Batch batch)
{
    const int ManyOps = 256;

    volatile object _where = batch;
    long _offset;

    public Bytes32 Hash { get; } = batch.Hash;

    public int Length { get; } = batch.Length;

    /// <summary>Of its first op; null without one.</summary>
    public ulong? Hlc { get; } = batch.Ops.Count > 0 ? batch.Ops[0].Hlc : null;

    /// <summary>It adds or removes an atom that may name a blob.</summary>
    public bool MayChangeBlobs { get; } = batch.Ops.Any(
        static op => op.Body is RemoveAtom or AddAtom { Content.TypeIri: not Statements.Type });

    public bool IsInMemory => _where is not IAtomFile;

    /// <summary>Its canonical form. Any thread may ask.</summary>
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

    /// <summary>One of many ops keeps only its bytes, a third of its objects.</summary>
    public void Shrink()
    {
        if (_where is Batch { Ops.Count: >= ManyOps } whole)
            _where = whole.Bytes;
    }

    public void MoveTo(IAtomFile file, long offset) => (_offset, _where) = (offset, file);

    Batch? Parse(ReadOnlySpan<byte> bytes)
        => Batch.TryRead(bytes, out var read, out _) && read!.Hash == Hash ? read : null;
}
