using System.Buffers;

namespace QuilActors.Protocols.Wire;

/// <summary>Thread-local reusable buffers for temporary encodings that are then hashed or copied.</summary>
static class Scratch
{
    const int FirstBytes = 1_024;
    const int KeptBytesMax = 64 * 1_024;

    [ThreadStatic]
    static ArrayBufferWriter<byte>? _idle;

    /// <summary>For nested encodings.</summary>
    [ThreadStatic]
    static ArrayBufferWriter<byte>? _second;

    /// <summary>An empty buffer, owned by the caller until <see cref="Return"/>. Not returning it only costs a new
    /// allocation.</summary>
    public static ArrayBufferWriter<byte> Rent()
    {
        var buffer = _idle ?? new ArrayBufferWriter<byte>(FirstBytes);
        (_idle, _second) = (_second, null);
        return buffer;
    }

    public static void Return(ArrayBufferWriter<byte> buffer)
    {
        if (buffer.Capacity > KeptBytesMax)
            return;
        buffer.ResetWrittenCount();
        (_idle, _second) = (buffer, _idle);
    }

    /// <summary>Copies the written bytes and returns the buffer.</summary>
    public static byte[] Finish(ArrayBufferWriter<byte> buffer)
    {
        var bytes = buffer.WrittenSpan.ToArray();
        Return(buffer);
        return bytes;
    }
}
