using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>The keys of an object's blocks across key epochs. A multipart upload can outlast a rotation, and a thief
/// may know its key, so a part of a later epoch mixes in that epoch's key.</summary>
static class ObjectKeys
{
    /// <returns>The object's own key, then that of its parts in each later epoch. Empty if no epoch opens it.</returns>
    public static IEnumerable<byte[]> Of(KeyRing ring, Bytes32 file, ReadOnlySpan<byte> wrapped)
    {
        for (var epoch = ring.All.Count - 1; epoch >= 0; epoch--)
        {
            var clusterKey = ring.All[epoch].Span;
            // Nothing stored says whether the file's own wrapping key was used, or the cluster key itself.
            if (ObjectKey.TryUnwrap(ObjectKey.WrappingKey(clusterKey, file), file, wrapped, out var key)
                || ObjectKey.TryUnwrap(clusterKey, file, wrapped, out key))
                return ring.All.Skip(epoch + 1).Select(later => PartKey(later.Span, key)).Prepend(key);
        }
        return [];
    }

    static byte[] PartKey(ReadOnlySpan<byte> epochKey, byte[] objectKey)
        => Kdf.Derive(epochKey, objectKey, "qa/os/part-key/v1\0"u8);
}
