using System.Buffers.Binary;

namespace QuilActors.Protocols.Comms;

/// <summary>Pads a plaintext (type, length, data) with zeros to one of four sizes, to hide its exact length.</summary>
static class Padding
{
    public const int HeadBytes = 5;
    public const int PaddedBytesMax = 16_384;
    public const int DataBytesMax = PaddedBytesMax - HeadBytes;

    /// <param name="dataBytes">At most <see cref="DataBytesMax"/>.</param>
    public static int SizeOf(int dataBytes) => (dataBytes + HeadBytes) switch
    {
        <= 256 => 256,
        <= 1_024 => 1_024,
        <= 4_096 => 4_096,
        _ => PaddedBytesMax,
    };

    public static bool IsSize(int paddedBytes) => paddedBytes == SizeOf(paddedBytes - HeadBytes);

    public static void Write(byte type, ReadOnlySpan<byte> data, Span<byte> padded)
    {
        padded[0] = type;
        BinaryPrimitives.WriteInt32BigEndian(padded[1..], data.Length);
        data.CopyTo(padded[HeadBytes..]);
        padded[(HeadBytes + data.Length)..].Clear();
    }

    /// <summary>Call only on authenticated plaintext.</summary>
    public static bool TryRead(ReadOnlySpan<byte> padded, out byte type, out ReadOnlySpan<byte> data)
    {
        type = 0;
        data = default;
        var length = padded.Length < HeadBytes ? -1 : BinaryPrimitives.ReadInt32BigEndian(padded[1..]);
        if (length < 0 || length > padded.Length - HeadBytes)
            return false;
        type = padded[0];
        data = padded.Slice(HeadBytes, length);
        return !padded[(HeadBytes + length)..].ContainsAnyExcept((byte)0);
    }
}
