using System.Buffers;
using System.Globalization;
using System.Text;

namespace QuilActors.Sandbox;

/// <param name="Body">Null if it exceeded <see cref="AppLimits.MessageBytesMax"/>, and was skipped.</param>
sealed record RuntimeRequest(string Method, string Path, byte[]? Body, bool ClosesConnection);

/// <summary>The part of HTTP/1.1 that Lambda's runtime clients use. Unlike a web server, it sends the responses to
/// pipelined requests together, so an invocation wakes the function's process only once.</summary>
sealed class RuntimeConnection(Stream stream)
{
    const int LineBytesMax = 16 << 10;

    readonly byte[] _input = new byte[LineBytesMax];
    readonly ArrayBufferWriter<byte> _output = new();
    int _start, _end;

    /// <exception cref="IOException">The connection has ended, or the request is malformed.</exception>
    public async ValueTask<RuntimeRequest> ReadAsync()
    {
        if ((await ReadLineAsync()).Split(' ') is not [var method, var path, var version])
            throw new IOException("the request line is malformed");
        var (length, isChunked, closes) = (0L, false, version == "HTTP/1.0");
        while (await ReadLineAsync() is { Length: > 0 } line)
        {
            switch (line.ToLowerInvariant().Split(':', 2, StringSplitOptions.TrimEntries))
            {
                case ["content-length", var value]:
                    length = ParseLength(value, NumberStyles.None);
                    break;
                case ["transfer-encoding", "chunked"]:
                    isChunked = true;
                    break;
                case ["connection", "close"]:
                    closes = true;
                    break;
                case ["expect", "100-continue"]:
                    _output.Write("HTTP/1.1 100 Continue\r\n\r\n"u8);
                    break;
            }
        }
        using var body = new MemoryStream();
        await (isChunked ? CopyChunksAsync(body) : CopyAsync(length, body));
        return new(method, path, body.Length > AppLimits.MessageBytesMax ? null : body.ToArray(), closes);
    }

    /// <summary>A small response is buffered until the next flush, or until a read has to wait.</summary>
    /// <param name="headers">Further lines, each with its line break.</param>
    public async ValueTask WriteAsync(string status, ReadOnlyMemory<byte> body, string headers = "")
    {
        Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {status}\r\n{headers}Content-Type: application/json\r\nContent-Length: {body.Length}\r\n\r\n",
            _output);
        if (body.Length <= LineBytesMax)
        {
            _output.Write(body.Span);
            return;
        }
        await FlushAsync();
        await stream.WriteAsync(body);
    }

    public async ValueTask FlushAsync()
    {
        if (_output.WrittenCount > 0)
            await stream.WriteAsync(_output.WrittenMemory);
        _output.ResetWrittenCount();
    }

    static long ParseLength(string text, NumberStyles style)
        => uint.TryParse(text, style, CultureInfo.InvariantCulture, out var length) ? length
            : throw new IOException("a length is malformed");

    async ValueTask CopyChunksAsync(MemoryStream body)
    {
        while (ParseLength((await ReadLineAsync()).Split(';')[0], NumberStyles.HexNumber) is > 0 and var length)
        {
            await CopyAsync(length, body);
            await ReadLineAsync();
        }
        while (await ReadLineAsync() is { Length: > 0 })
        {
            // Trailers are ignored.
        }
    }

    async ValueTask CopyAsync(long length, MemoryStream body)
    {
        while (length > 0)
        {
            if (_start == _end)
                await FillAsync();
            var count = (int)Math.Min(length, _end - _start);
            if (body.Length <= AppLimits.MessageBytesMax)
                await body.WriteAsync(_input.AsMemory(_start, count));
            (_start, length) = (_start + count, length - count);
        }
    }

    /// <summary>Cuts a long line, such as the stack trace that some clients send as a header.</summary>
    async ValueTask<string> ReadLineAsync()
    {
        int length;
        while ((length = _input.AsSpan(_start.._end).IndexOf((byte)'\n')) < 0)
        {
            _end = Math.Min(_end, _start + (LineBytesMax / 2));
            await FillAsync();
        }
        var line = Encoding.Latin1.GetString(_input.AsSpan(_start, length).TrimEnd((byte)'\r'));
        _start += length + 1;
        return line;
    }

    async ValueTask FillAsync()
    {
        await FlushAsync();
        _input.AsSpan(_start.._end).CopyTo(_input);
        (_start, _end) = (0, _end - _start);
        _end += await stream.ReadAsync(_input.AsMemory(_end)) is > 0 and var count ? count
            : throw new EndOfStreamException();
    }
}
