using System.Globalization;

namespace QuilActors.Gateways.Http1;

/// <summary>The body of a response, or both directions of an upgraded connection. Disposing it before its end closes
/// the connection.</summary>
sealed class ResponseStream(Http1Connection connection, ResponseHead head, ReadBuffer input, Stream output)
    : AsyncStream
{
    /// <summary>Of the body, or of the current chunk.</summary>
    long _bytesLeft = head.IsChunked ? 0 : head.Length ?? long.MaxValue;
    Line _next = head.IsChunked ? Line.ChunkSize : Line.None;
    bool _isReleased;

    enum Line { ChunkSize, ChunkEnd, Trailer, None }

    public override bool CanWrite => head.IsUpgrade;

    bool IsComplete => _bytesLeft == 0 && _next == Line.None;

    /// <param name="buffer">An empty one waits for data.</param>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_bytesLeft == 0 && !IsComplete)
        {
            if (input.TryReadLine(out var line))
                ReadFraming(line);
            else
                await input.RequireMoreAsync(cancellationToken);
        }
        if (IsComplete)
        {
            Release();
            return 0;
        }
        var count = await input.ReadAsync(buffer[..(int)Math.Min(buffer.Length, _bytesLeft)], cancellationToken);
        _bytesLeft -= count;
        if (count == 0 && !buffer.IsEmpty)
            _bytesLeft = head is { IsChunked: false, Length: null } ? 0 : throw ReadBuffer.Truncated();
        // The client's next request may arrive as soon as it has these bytes.
        if (IsComplete)
            Release();
        return count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        => CanWrite ? output.WriteAsync(buffer, cancellationToken) : throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        Release();
        base.Dispose(disposing);
    }

    static uint SizeOf(ReadOnlySpan<byte> line)
        => uint.TryParse(line.IndexOf((byte)';') is >= 0 and var extension ? line[..extension] : line,
            NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var size)
            ? size : throw ReadBuffer.Invalid("a chunk has no size");

    void ReadFraming(ReadOnlySpan<byte> line)
    {
        if (_next == Line.ChunkSize)
            _bytesLeft = SizeOf(line);
        else if (_next == Line.Trailer && !line.IsEmpty && head.HasTrailers)
            head.ReadTrailer(line);
        _next = _next switch
        {
            Line.ChunkSize => _bytesLeft > 0 ? Line.ChunkEnd : Line.Trailer,
            Line.ChunkEnd => line.IsEmpty ? Line.ChunkSize : throw ReadBuffer.Invalid("a chunk exceeds its size"),
            _ => line.IsEmpty ? Line.None : Line.Trailer,
        };
    }

    void Release()
    {
        if (Interlocked.Exchange(ref _isReleased, true))
            return;
        if (IsComplete)
            connection.End(head);
        else
            connection.Dispose();
    }
}
