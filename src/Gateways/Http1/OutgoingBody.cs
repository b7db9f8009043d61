using System.Buffers;
using System.Text.Unicode;

namespace QuilActors.Gateways.Http1;

/// <summary>Sends the body of a message, each write at once.</summary>
sealed class OutgoingBody(Stream connection, bool isChunked) : AsyncStream
{
    const int FramingBytesMax = 12;

    /// <summary>Whether a write has failed.</summary>
    public bool IsBroken { get; private set; }

    public override bool CanRead => false;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        => throw new NotSupportedException();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        => buffer.IsEmpty ? default
            : isChunked ? SendChunkAsync(buffer, cancellationToken) : SendAsync(buffer, cancellationToken);

    /// <param name="trailers">Their lines, each with its ending.</param>
    public ValueTask EndAsync(CancellationToken cancel, string trailers = "")
        => isChunked && !IsBroken
            ? SendAsync(HeaderEncoding.Instance.GetBytes($"0\r\n{trailers}\r\n"), cancel) : default;

    async ValueTask SendChunkAsync(ReadOnlyMemory<byte> data, CancellationToken cancel)
    {
        using var chunk = MemoryPool<byte>.Shared.Rent(data.Length + FramingBytesMax);
        Utf8.TryWrite(chunk.Memory.Span, $"{data.Length:x}\r\n{data.Span}\r\n", out var count);
        await SendAsync(chunk.Memory[..count], cancel);
    }

    async ValueTask SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancel)
    {
        try
        {
            await connection.WriteAsync(bytes, cancel);
        }
        catch
        {
            IsBroken = true;
            throw;
        }
    }
}
