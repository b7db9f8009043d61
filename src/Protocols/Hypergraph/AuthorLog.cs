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
    object _where = batch;
    long _offset;

    public Bytes32 Hash { get; } = batch.Hash;

    public int Length { get; } = batch.Length;

    /// <summary>Of its first op; null without one.</summary>
    public ulong? Hlc { get; } = batch.Ops.Count > 0 ? batch.Ops[0].Hlc : null;

    /// <summary>It adds or removes an atom that may name a blob.</summary>
    public bool MayChangeBlobs { get; } = batch.Ops.Any(
        static op => op.Body is RemoveAtom or AddAtom { Content.TypeIri: not Statements.Type });

    public bool IsInMemory => _where is Batch;

    public Batch Read()
    {
        if (_where is not IAtomFile file)
            return (Batch)_where;
        var bytes = new byte[Length];
        file.Read(_offset, bytes);
        return Batch.TryRead(bytes, out var read, out _) && read!.Hash == Hash ? read : throw file.Damaged();
    }

    public void MoveTo(IAtomFile file, long offset) => (_where, _offset) = (file, offset);
}
