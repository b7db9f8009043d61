using System.Buffers.Binary;
using System.IO.Compression;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Tests.Formats;

/// <summary>Builds version 1 of an <see cref="ObjectList"/>, which the program only reads.</summary>
static class CompressedList
{
    public static byte[] Encode(IEnumerable<ListedObject> entries)
    {
        var plain = ObjectList.EncodePlain(entries).AsSpan(1);
        var (count, packed) = (new byte[sizeof(int)], new byte[BrotliEncoder.GetMaxCompressedLength(plain.Length)]);
        BinaryPrimitives.WriteInt32BigEndian(count, plain.Length);
        Assert.True(BrotliEncoder.TryCompress(plain, packed, out var length, quality: 1, window: 18));
        return [1, .. count, .. packed.AsSpan(0, length)];
    }
}
