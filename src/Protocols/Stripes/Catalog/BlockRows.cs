using System.Buffers.Binary;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <param name="Written">By the clock of the member that wrote it, which may have been wrong.</param>
readonly record struct UnstripedBlock(BlobRef Blob, Instant Written);

/// <summary>The catalog's rows of the live atoms that name a block.</summary>
sealed class BlockRows(IndexDatabase index)
{
    const int TimeBytes = sizeof(ulong);

    readonly CatalogTable _atoms = new(index, CatalogRow.BlockAtom);
    readonly CatalogTable _unstriped = new(index, CatalogRow.Unstriped);
    readonly IndexCounter _stripedBytes = index.Counter("striped"), _unstripedBytes = index.Counter("unstriped");

    public long StripedBytes => _stripedBytes.Value;

    public long UnstripedBytes => _unstripedBytes.Value;

    /// <param name="atom">Null if it is not alive.</param>
    /// <returns>Whether the atom appeared or disappeared.</returns>
    public bool Set(BlobRef blob, Bytes32 address, AtomHistory? atom)
    {
        var key = CatalogTable.Pair(blob.Hash, address);
        var before = _atoms.Get(key);
        var now = atom is null ? null : atom.IsStriped ? [] : BigEndian(atom.Record!.Hlc);
        if (before?.Length == now?.Length)
            return false;
        Count(before, -blob.Size);
        Count(now, blob.Size);
        if (before is { Length: TimeBytes })
            _unstriped.Remove([.. before, .. key]);
        if (now is { Length: TimeBytes })
            _unstriped.Set([.. now, .. key], BigEndian(blob.Size));
        if (now is null) _atoms.Remove(key);
        else _atoms.Set(key, now);
        return before is null || now is null;
    }

    public IEnumerable<(Bytes32 Address, bool IsStriped)> AtomsOf(Bytes32 hash)
        => _atoms.Under(hash.ToArray()).Select(static row => (new Bytes32(row.Key), row.Value.Length == 0));

    public IEnumerable<UnstripedBlock> Unstriped() => _unstriped.Under([]).Select(static row => new UnstripedBlock(
            new BlobRef(new Bytes32(row.Key.AsSpan(TimeBytes, Bytes32.Length)),
                (uint)BinaryPrimitives.ReadUInt64BigEndian(row.Value)),
            HybridClock.TimeOf(BinaryPrimitives.ReadUInt64BigEndian(row.Key))))
        .DistinctBy(static block => block.Blob.Hash);

    void Count(byte[]? row, long bytes)
    {
        if (row is []) _stripedBytes.Value += bytes;
        else if (row is not null) _unstripedBytes.Value += bytes;
    }

    static byte[] BigEndian(ulong value)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, value);
        return bytes;
    }
}
