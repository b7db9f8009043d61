using System.Globalization;
using Microsoft.Net.Http.Headers;

namespace QuilActors.Gateways.Http1;

/// <summary>What a proxy must know of gRPC. A call travels between machines as HTTP/1.1 with trailers.</summary>
static class Grpc
{
    public const string ContentType = "application/grpc", StatusHeader = "grpc-status", MessageHeader = "grpc-message";

    enum Status { Unknown = 2, PermissionDenied = 7, Unimplemented = 12, Internal, Unavailable, Unauthenticated = 16 }

    public static bool IsCall(HttpRequest request) => request.Method == "POST" && IsType(request.ContentType);

    public static bool IsCall(HttpRequestMessage request)
        => request.Method == HttpMethod.Post && HasType(request.Content);

    /// <summary>Such a response has its status in the head, which must also end the stream.</summary>
    public static bool IsTrailersOnly(HttpResponseMessage response)
        => response.Headers.NonValidated.Contains(StatusHeader);

    /// <summary>Makes an error without a body, with the code that gRPC assigns to the response's HTTP status.</summary>
    public static void WriteError(HttpResponse response, string message)
    {
        response.ContentType = ContentType;
        response.Headers[MessageHeader] = Uri.EscapeDataString(message);
        response.Headers[StatusHeader] = TextOf(response.StatusCode switch
        {
            400 => Status.Internal,
            401 => Status.Unauthenticated,
            403 => Status.PermissionDenied,
            404 => Status.Unimplemented,
            429 or 502 or 503 or 504 => Status.Unavailable,
            _ => Status.Unknown,
        });
    }

    /// <summary>Lets a response that breaks off end with UNAVAILABLE, after which clients call again. A reset of their
    /// stream would be INTERNAL.</summary>
    public static void ReportBreaks(HttpResponseMessage response, Action onBreak)
    {
        if (response.Content is ResponseContent { HasTrailers: true } content && HasType(content))
            content.Body = new Messages(content.Body, response, onBreak);
    }

    static string TextOf(Status status) => ((int)status).ToString(CultureInfo.InvariantCulture);

    static bool HasType(HttpContent? content) => content is not null
        && content.Headers.NonValidated.TryGetValues(HeaderNames.ContentType, out var type) && IsType(type.ToString());

    /// <summary>gRPC-Web is ordinary HTTP.</summary>
    static bool IsType(string? type) => type?.StartsWith(ContentType, StringComparison.OrdinalIgnoreCase) == true
        && type.AsSpan(ContentType.Length) is [] or ['+' or ';' or ' ', ..];

    sealed class Messages(Stream body, HttpResponseMessage response, Action onBreak) : AsyncStream
    {
        bool _isBroken;

        public override bool CanWrite => false;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                return _isBroken ? 0 : await body.ReadAsync(buffer, cancellationToken);
            }
            catch (Exception fault) when (IsDisconnect(fault) && !cancellationToken.IsCancellationRequested)
            {
                _isBroken = true;
                onBreak();
                response.TrailingHeaders.Clear();
                response.TrailingHeaders.Add(StatusHeader, TextOf(Status.Unavailable));
                response.TrailingHeaders.Add(MessageHeader, "the connection to the app was lost");
                return 0;
            }
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            body.Dispose();
            base.Dispose(disposing);
        }
    }
}
