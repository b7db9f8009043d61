using System.Buffers;

namespace QuilActors.Protocols.Wire;

/// <summary>A buffer each thread uses again for what is encoded, then hashed or copied, and forgotten.</summary>
static class Scratch
{
    const int FirstBytes = 1_024;
    const int KeptBytesMax = 64 * 1_024;

    [ThreadStatic]
    static ArrayBufferWriter<byte>? _idle;

    /// <summary>For who writes one thing into another.</summary>
    [ThreadStatic]
    static ArrayBufferWriter<byte>? _second;

    /// <summary>An empty buffer, the caller's until <see cref="Return"/>; one that is never returned costs its
    /// memory.</summary>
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

    /// <summary>What was written, and the buffer returned.</summary>
    public static byte[] Finish(ArrayBufferWriter<byte> buffer)
    {
        var bytes = buffer.WrittenSpan.ToArray();
        Return(buffer);
        return bytes;
    }
}
