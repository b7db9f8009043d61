using System.Globalization;
using System.Net;
using System.Text;

namespace QuilActors.Gateways.Http1;

/// <summary>Parses a status line and its headers, and finds the framing of the body (RFC 9112, section 6.3).</summary>
sealed class ResponseHead(HttpRequestMessage request, HttpContent content)
{
    const int BytesMax = ReadBuffer.LineBytesMax;

    int _bytes;
    long? _declaredLength;
    bool _closes;

    public HttpResponseMessage Message { get; } = new() { RequestMessage = request, Content = content };

    public bool IsUpgrade => Message.StatusCode == HttpStatusCode.SwitchingProtocols;

    public bool IsInterim => Message.StatusCode < HttpStatusCode.OK && !IsUpgrade;

    public bool IsChunked { get => field && !IsUpgrade && !HasNoBody; private set; }

    /// <summary>Null if the body is chunked, or ends with the connection.</summary>
    public long? Length => HasNoBody ? 0 : IsChunked || IsUpgrade ? null : _declaredLength;

    /// <summary>Some servers send a body after HEAD or with 205, which the next client must not get.</summary>
    public bool KeepsAlive => !_closes && (IsChunked || Length is not null) && request.Method != HttpMethod.Head
        && Message.StatusCode != HttpStatusCode.ResetContent;

    /// <summary>Others must be announced, since a proxy chooses its framing before they arrive.</summary>
    public bool HasTrailers => IsChunked && (Grpc.IsCall(request) ? !Grpc.IsTrailersOnly(Message)
        : Message.Headers.NonValidated.Contains("Trailer"));

    bool HasNoBody => request.Method == HttpMethod.Head || IsEmpty || Message.StatusCode == HttpStatusCode.NotModified;

    bool IsEmpty => Message.StatusCode is HttpStatusCode.NoContent or HttpStatusCode.ResetContent;

    /// <returns>False if it needs more input.</returns>
    /// <exception cref="HttpIOException">The head is malformed or too large.</exception>
    public bool TryRead(ReadBuffer input)
    {
        while (input.TryReadLine(out var line))
        {
            if (_bytes == 0)
                ReadStatus(line);
            else if (line.IsEmpty)
                return true;
            else
                ReadField(line);
            Count(line);
        }
        return false;
    }

    /// <summary>Leaves out a field that must not be a trailer, such as Content-Length.</summary>
    /// <exception cref="HttpIOException">It is malformed, or too large together with the head.</exception>
    public void ReadTrailer(ReadOnlySpan<byte> line)
    {
        Count(line);
        var name = NameOf(line);
        Message.TrailingHeaders.TryAddWithoutValidation(
            Encoding.Latin1.GetString(name), HeaderEncoding.Decode(line[(name.Length + 1)..].Trim(" \t"u8)));
    }

    static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> line)
        => line.IndexOf((byte)':') is > 0 and var colon ? line[..colon]
            : throw ReadBuffer.Invalid("a header has no name");

    void Count(ReadOnlySpan<byte> line)
    {
        if ((_bytes += line.Length) > BytesMax)
            throw ReadBuffer.Invalid($"its headers exceed {BytesMax} bytes");
    }

    void ReadStatus(ReadOnlySpan<byte> line)
    {
        if (!line.StartsWith("HTTP/1."u8) || line[7..] is not [var minor, (byte)' ', _, _, _, .. var reason]
            || !int.TryParse(line[9..12], NumberStyles.None, CultureInfo.InvariantCulture, out var status)
            || status < 100 || reason is [not (byte)' ', ..])
            throw ReadBuffer.Invalid("it does not begin with a status line");
        (Message.StatusCode, _closes) = ((HttpStatusCode)status, minor == '0');
        if (!reason.SequenceEqual(" OK"u8) && !reason.ContainsAnyExceptInRange((byte)' ', (byte)'~'))
            Message.ReasonPhrase = Encoding.ASCII.GetString(reason.Trim((byte)' '));
    }

    void ReadField(ReadOnlySpan<byte> line)
    {
        var name = NameOf(line);
        var bytes = line[(name.Length + 1)..].Trim(" \t"u8);
        var value = HeaderEncoding.Decode(bytes);
        if (Ascii.EqualsIgnoreCase(name, "content-length"u8) && !ReadLength(value))
            return;
        if (Ascii.EqualsIgnoreCase(name, "connection"u8))
            _closes |= value.Contains("close", StringComparison.OrdinalIgnoreCase);
        if (Ascii.EqualsIgnoreCase(name, "transfer-encoding"u8))
        {
            if (!Ascii.EqualsIgnoreCase(bytes, "chunked"u8))
                throw ReadBuffer.Invalid("the only supported Transfer-Encoding is chunked");
            IsChunked = true;
        }
        var key = Encoding.Latin1.GetString(name);
        if (!Message.Headers.TryAddWithoutValidation(key, value)
            && !Message.Content.Headers.TryAddWithoutValidation(key, value))
            throw ReadBuffer.Invalid("the name of a header is not a token");
    }

    /// <returns>Whether to pass the header on.</returns>
    bool ReadLength(string value)
    {
        if (!long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            || length != (_declaredLength ?? length))
            throw ReadBuffer.Invalid("Content-Length is not one number");
        var isRepeated = _declaredLength is not null;
        _declaredLength = length;
        _closes |= HasNoBody && length > 0;
        return !isRepeated && !IsEmpty;
    }
}
