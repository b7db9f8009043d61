using System.Buffers.Binary;
using System.Runtime.InteropServices;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Versions;

/// <summary>A version of a key. Versions are ordered by <paramref name="Order"/>, then <paramref name="Tie"/>.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
readonly record struct KeyVersion(long Order, ulong Tie, Bytes32 File, bool IsMarker)
{
    public (long Order, ulong Tie) Rank => (Order, Tie);
}

/// <summary>The index rows of one key's Files that have a version mark: those with ids, newest first, and then the
/// null versions by address.</summary>
sealed class KeyMarks(OrderedIndex index, byte[] scope)
{
    readonly byte[] _withIds = [.. scope, 0], _nulls = [.. scope, 1];

    public bool IsEmpty => !index.Scan(scope).Any();

    /// <summary>The versions with ids up to a rank, newest first.</summary>
    public IEnumerable<KeyVersion> UpTo(long order, ulong tie) => Read(new ScanRange(RowKey(order, tie), _nulls));

    /// <summary>The versions with ids above a rank, oldest first.</summary>
    public IEnumerable<KeyVersion> Above(long order, ulong tie)
        => Read(new ScanRange(_withIds, RowKey(order, tie), IsDescending: true));

    public bool Contains(long order, ulong tie) => index.Find(RowKey(order, tie)) is not null;

    public KeyVersion? FindNull(Bytes32 file) => index.FindRow<KeyVersion>(NullKey(file));

    /// <returns>Whether a row was added or removed.</returns>
    public bool Set(Bytes32 file, VersionMark mark, bool isThere)
    {
        var key = mark.IsNull ? NullKey(file) : RowKey(mark.Order, file.Prefix);
        return isThere
            ? index.PutRow(key, new KeyVersion(mark.Order, file.Prefix, file, mark.IsMarker)) is null
            : index.Remove(key) is not null;
    }

    IEnumerable<KeyVersion> Read(ScanRange range) => index.ScanRows<KeyVersion>(range).Select(static one => one.Row);

    byte[] NullKey(Bytes32 file) => [.. _nulls, .. file.ToArray()];

    byte[] RowKey(long order, ulong tie)
    {
        Span<byte> descending = stackalloc byte[2 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt128BigEndian(descending, ~new UInt128((ulong)order, tie));
        return [.. _withIds, .. descending];
    }
}
