using System.Net;
using System.Net.Http.Headers;
using Microsoft.Net.Http.Headers;
using QuilActors.Gateways.Http1;

namespace QuilActors.Gateways.Apps;

/// <summary>Sends gRPC calls to one port of a sandbox, by HTTP/2 with prior knowledge. Calls share connections, and
/// have no time limit of their own. Thread-safe.</summary>
/// <param name="connect">As for an <see cref="Http1Client"/>.</param>
sealed class GrpcClient(Func<CancellationToken, Task<Stream?>> connect) : IDisposable
{
    readonly HttpMessageInvoker _client = new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, cancel)
            => await connect(cancel) ?? throw new IOException("its port accepts no connection"),
        EnableMultipleHttp2Connections = true,
        // Some servers do not stop while a connection is open.
        PooledConnectionIdleTimeout = TimeSpan.FromSeconds(2),
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        ActivityHeadersPropagator = null,
        RequestHeaderEncodingSelector = static (_, _) => HeaderEncoding.Instance,
        ResponseHeaderEncodingSelector = static (_, _) => HeaderEncoding.Instance,
    });

    /// <param name="request">It stays unchanged, so that it can take another route.</param>
    /// <exception cref="HttpRequestException">See <see cref="Http1Client.IsUnsent"/>.</exception>
    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        var body = new FlushedContent(request.Content!);
        var call = new HttpRequestMessage(request.Method, request.RequestUri)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = body,
        };
        Copy(request.Headers, call.Headers);
        Copy(request.Content!.Headers, body.Headers);
        call.Headers.Remove(HeaderNames.TE);
        call.Headers.TryAddWithoutValidation(HeaderNames.TE, "trailers");
        try
        {
            var response = await _client.SendAsync(call, cancel);
            // The first read sends 100 Continue to a forwarding member, and must precede the response.
            await (body.FirstRead ?? Task.CompletedTask);
            var content = new ResponseContent
            {
                Body = await response.Content.ReadAsStreamAsync(CancellationToken.None),
                HasTrailers = !Grpc.IsTrailersOnly(response) && response.StatusCode
                    is not (HttpStatusCode.NoContent or HttpStatusCode.ResetContent or HttpStatusCode.NotModified),
            };
            Copy(response.Content.Headers, content.Headers);
            response.Content = content;
            return response;
        }
        catch (Exception fault) when (!cancel.IsCancellationRequested
            && (body.FirstRead is not null || !Http1Client.IsUnsent(fault))
            && (fault is HttpRequestException or InvalidOperationException || AsyncStream.IsDisconnect(fault)))
        {
            throw new HttpRequestException("the connection of a gRPC call was lost, or the app does not accept HTTP/2 "
                + $"without TLS: {fault.GetBaseException().Message}", fault);
        }
    }

    public void Dispose() => _client.Dispose();

    static void Copy(HttpHeaders source, HttpHeaders target)
    {
        foreach (var (name, values) in source.NonValidated)
            target.TryAddWithoutValidation(name, values);
    }

    /// <summary>The handler would hold back the head, and each message, until its buffer is full.</summary>
    sealed class FlushedContent(HttpContent content) : HttpContent
    {
        /// <summary>Completes once the content has been asked for its first bytes; null while nothing is sent.
        /// </summary>
        public Task? FirstRead { get; private set; }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context)
            => SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            await using var flushed = new FlushedStream(stream);
            var beginning = BeginAsync();
            FirstRead = Task.WhenAny(beginning);
            await await beginning;

            async Task<Task> BeginAsync()
            {
                await stream.FlushAsync(cancellationToken);
                return content.CopyToAsync(flushed, cancellationToken);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }

    sealed class FlushedStream(Stream output) : AsyncStream
    {
        public override bool CanRead => false;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public override async ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await output.WriteAsync(buffer, cancellationToken);
            await output.FlushAsync(cancellationToken);
        }
    }
}
