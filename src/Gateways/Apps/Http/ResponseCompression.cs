using System.Buffers;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using QuilActors.Gateways.Http1;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Compresses the responses of apps' code, on the node that has the visitor. Thread-safe.</summary>
sealed class ResponseCompression
{
    /// <summary>Slow clients hold their compressors. Further responses go out as they are.</summary>
    public const int OpenMax = 256;

    /// <summary>A smaller body fits into one packet anyway.</summary>
    const int BytesMin = 1_024;

    /// <summary>These describe the bytes as the app has sent them.</summary>
    static readonly string[] Binding =
        ["Content-Encoding", "Content-Range", "Content-MD5", "Content-Digest", "Repr-Digest", "Digest", "Trailer"];

    int _open;

    /// <summary>An app's password is a credential too, but has left the request by now.</summary>
    public static bool IsOff(HttpContext http, DeployedApp app)
        => app.Manifest.Http.IsUncompressed == true || (app.PasswordHash is not null && IsForeign(http.Request));

    /// <summary>For a whole body in memory, once the response has its headers.</summary>
    public static ReadOnlyMemory<byte> Apply(HttpContext http, ReadOnlyMemory<byte> body)
    {
        if (Negotiate(http, body.Length) is not { } coding)
            return body;
        var compressed = ContentCoding.Compress(coding, body.Span, ContentCoding.FastLevel);
        Announce(http.Response, coding, compressed.Length);
        return compressed;
    }

    /// <summary>For a body that streams. Disposing the content frees its compressor.</summary>
    public void Apply(HttpContext http, ResponseContent content)
    {
        if (Negotiate(http, content.ExpectedBytes) is not { } coding)
            return;
        if (Interlocked.Increment(ref _open) > OpenMax)
        {
            Interlocked.Decrement(ref _open);
            return;
        }
        Announce(http.Response, coding, content.Headers.ContentLength = null);
        content.Body = new CompressedBody(content.Body, coding, this);
    }

    /// <returns>The coding; null for none.</returns>
    static string? Negotiate(HttpContext http, long? bytes)
    {
        if (bytes < BytesMin || !MayCompress(http.Response))
            return null;
        var (given, headers) = (http.Request.Headers, http.Response.Headers);
        if (!Mentions(headers.Vary, HeaderNames.AcceptEncoding))
            headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        // BREACH: another site could guess a secret of the page from its compressed length.
        var hasCredentials = given.Cookie.Count > 0 || given.Authorization.Count > 0;
        return hasCredentials && IsForeign(http.Request) ? null : ContentCoding.Choose(given);
    }

    static bool IsForeign(HttpRequest request) => request.Headers["Sec-Fetch-Site"] is ["cross-site" or "same-site"];

    static bool MayCompress(HttpResponse response)
    {
        var headers = response.Headers;
        if (response is not { StatusCode: >= 200 and not 206, ContentType: { } type }
            || !ContentCoding.IsCompressible(type) || Array.Exists(Binding, headers.ContainsKey)
            || Mentions(headers.CacheControl, "no-transform") || Upgrades.IsOverHttp2(response.HttpContext))
            return false;
        return ContentCoding.PartsOf(type) switch
        {
            ["text", "event-stream"] or [_, "grpc" or "grpc-web" or "connect", ..] => false,
            [_, "html" or "css" or "javascript" or "svg" or "wasm", ..] => true,
            // The client of an API may need its tag for If-Match, which a weak one never satisfies.
            _ => !HasStrongTag(headers),
        };
    }

    static void Announce(HttpResponse response, string coding, long? length)
    {
        var headers = response.Headers;
        (headers.ContentEncoding, headers.ContentLength, headers.AcceptRanges) = (coding, length, default);
        if (HasStrongTag(headers))
            headers.ETag = $"W/{headers.ETag}";
    }

    static bool HasStrongTag(IHeaderDictionary headers) => headers.ETag is [not ['W', '/', ..]];

    static bool Mentions(StringValues values, string token)
        => values.ToString().Contains(token, StringComparison.OrdinalIgnoreCase);

    /// <summary>Flushes after each read, so that it delays no part of a streamed page. A body that breaks off gets no
    /// ending.</summary>
    sealed class CompressedBody : AsyncStream
    {
        const int PartBytes = 64 << 10;

        readonly Stream _source, _compressor;
        readonly MemoryStream _output = new();
        ResponseCompression? _owner;
        bool _isComplete;

        public CompressedBody(Stream source, string coding, ResponseCompression owner)
            => (_source, _compressor, _owner) = (source, ContentCoding.Open(coding, _output, windowBits: 17), owner);

        public override bool CanWrite => false;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            while (_output.Position == _output.Length && !_isComplete)
            {
                _ = await _source.ReadAsync(Memory<byte>.Empty, cancellationToken);
                using var part = MemoryPool<byte>.Shared.Rent(PartBytes);
                var count = await _source.ReadAsync(part.Memory, cancellationToken);
                Compress(part.Memory.Span[..count]);
            }
            return _output.Read(buffer.Span);
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            if (Interlocked.Exchange(ref _owner, null) is { } owner)
            {
                Interlocked.Decrement(ref owner._open);
                _source.Dispose();
                _compressor.Dispose();
                _output.Dispose();
            }
            base.Dispose(disposing);
        }

        void Compress(ReadOnlySpan<byte> part)
        {
            _output.SetLength(0);
            _compressor.Write(part);
            if (_isComplete = part.IsEmpty)
                _compressor.Dispose();
            else
                _compressor.Flush();
            _output.Position = 0;
        }
    }
}
