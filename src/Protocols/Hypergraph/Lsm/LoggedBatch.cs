using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A retained batch that a peer may still request. It is in memory until a flush moves it to a file.</summary>
sealed class LoggedBatch(Batch batch)
{
    const int ShrunkOpsMin = 64;

    volatile object _where = batch;
    long _offset;

    public Bytes32 Hash { get; } = batch.Hash;

    public int Length { get; } = batch.Length;

    /// <summary>The timestamp of the first op; null if there is none.</summary>
    public ulong? Hlc { get; } = batch.Ops.Count > 0 ? batch.Ops[0].Hlc : null;

    /// <summary>It adds, removes or marks as striped an atom that may name a blob.</summary>
    public bool MayChangeBlobs { get; } = batch.Ops.Any(static op
        => op.Body is RemoveAtom or AddAtom { Content.TypeIri: not Statements.Type } || StripedMark.IsSetBy(op.Body));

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
        if (_where is Batch { Ops.Count: >= ShrunkOpsMin } whole)
            _where = whole.Bytes;
    }

    public void MoveTo(IAtomFile file, long offset) => (_offset, _where) = (offset, file);

    Batch? Parse(ReadOnlySpan<byte> bytes)
        => Batch.TryRead(bytes, out var read, out _) && read!.Hash == Hash ? read : null;
}
