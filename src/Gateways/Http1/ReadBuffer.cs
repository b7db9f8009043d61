namespace QuilActors.Gateways.Http1;

/// <summary>Reads lines and raw bytes from a connection.</summary>
sealed class ReadBuffer(Stream stream)
{
    public const int LineBytesMax = 64 << 10;

    byte[] _bytes = new byte[4 << 10];
    int _start, _end;

    public bool IsEmpty => _start == _end;

    public ReadOnlySpan<byte> Buffered => _bytes.AsSpan(_start.._end);

    /// <summary>Whether the buffer has got any bytes since this was last cleared.</summary>
    public bool HasReceived { get; set; }

    public static HttpIOException Invalid(string what)
        => new(HttpRequestError.InvalidResponse, $"the response is not valid HTTP/1.1: {what}");

    public static IOException Truncated() => new("the connection was closed before the end of the response");

    /// <param name="line">Without its ending. It is valid until the next read.</param>
    public bool TryReadLine(out ReadOnlySpan<byte> line)
    {
        var length = _bytes.AsSpan(_start.._end).IndexOf((byte)'\n');
        line = length < 0 ? default : _bytes.AsSpan(_start, length).TrimEnd((byte)'\r');
        _start += length + 1;
        return length >= 0;
    }

    /// <summary>Bytes that are not buffered yet go straight to the target.</summary>
    public ValueTask<int> ReadAsync(Memory<byte> target, CancellationToken cancel)
    {
        if (IsEmpty)
            return stream.ReadAsync(target, cancel);
        var count = Math.Min(target.Length, _end - _start);
        _bytes.AsSpan(_start, count).CopyTo(target.Span);
        _start += count;
        return new(count);
    }

    public async ValueTask RequireMoreAsync(CancellationToken cancel)
    {
        if (!await FillAsync(cancel))
            throw Truncated();
    }

    /// <returns>False at the end of the stream.</returns>
    public async ValueTask<bool> FillAsync(CancellationToken cancel)
    {
        _bytes.AsSpan(_start.._end).CopyTo(_bytes);
        (_start, _end) = (0, _end - _start);
        if (_end == _bytes.Length)
            Array.Resize(ref _bytes, _end < LineBytesMax ? 2 * _end : throw Invalid($"a line exceeds {_end} bytes"));
        var count = await stream.ReadAsync(_bytes.AsMemory(_end), cancel);
        _end += count;
        HasReceived |= count > 0;
        return count > 0;
    }
}
