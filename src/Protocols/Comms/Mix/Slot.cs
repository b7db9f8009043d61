using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>Encodes a box as field elements of seven bytes. A trailing checksum identifies empty or damaged
/// slots.</summary>
static class Slot
{
    const int ElementBytes = 7;
    const int CheckBytesMin = 8;

    public static int ElementsFor(int boxBytes) => (boxBytes + CheckBytesMin + ElementBytes - 1) / ElementBytes;

    public static void Write(Bytes32 batch, ReadOnlySpan<byte> box, Span<ulong> slot)
    {
        ReadOnlySpan<byte> bytes = [.. box, .. CheckOf(batch, box)];
        for (var i = 0; i < slot.Length; i++)
            slot[i] = BinaryPrimitives.ReadUInt64BigEndian(bytes[(i * ElementBytes)..]) >> 8;
    }

    public static bool TryRead(Bytes32 batch, ReadOnlySpan<ulong> slot, Span<byte> box)
    {
        Span<byte> bytes = new byte[slot.Length * ElementBytes + 1];
        for (var i = 0; i < slot.Length; i++)
            BinaryPrimitives.WriteUInt64BigEndian(bytes[(i * ElementBytes)..], slot[i] << 8);
        bytes[..box.Length].CopyTo(box);
        return !slot.ContainsAnyExceptInRange(0UL, ulong.MaxValue >> 8)
            && CheckOf(batch, box).AsSpan().StartsWith(bytes[box.Length..^1]);
    }

    static byte[] CheckOf(Bytes32 batch, ReadOnlySpan<byte> box)
        => Kdf.Hash([.. "qa/mix/slot/v1\0"u8, .. batch.ToArray()], box).ToArray();
}
