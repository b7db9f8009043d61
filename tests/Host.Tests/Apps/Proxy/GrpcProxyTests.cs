using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.IO.Pipelines;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Host.Listeners;
using QuilActors.Tests.Shared;
using Yarp.ReverseProxy.Forwarder;

namespace QuilActors.Host.Tests.Apps;

public sealed class LocalGrpcTests() : GrpcProxyTests(isRemote: false);

public sealed class RemoteGrpcTests() : GrpcProxyTests(isRemote: true);

public sealed class RelayedGrpcTests() : GrpcProxyTests(isRemote: true, isRelayed: true);

/// <summary>The app speaks only HTTP/2, behind an output gate, and echoes the bytes of each call.</summary>
/// <param name="isRelayed">Whether the client enters at a machine of a cluster that does not lead.</param>
[SuppressMessage("Design", "CA1001", Justification = "xUnit calls DisposeAsync.")]
public abstract class GrpcProxyTests(bool isRemote, bool isRelayed = false) : IAsyncLifetime
{
    readonly ProxyRig _rig = new(isRemote);
    readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    readonly Meter _meter = new("test");
    readonly ServiceProvider _yarp = new ServiceCollection().AddLogging().AddHttpForwarder().BuildServiceProvider();
    readonly TaskCompletionSource _asked = new(), _left = new();
    StreamServer _app = null!;
    AppsPort? _relay;
    Task _round = Task.CompletedTask;
    byte _health = 1;

    public async Task InitializeAsync()
    {
        _app = new(ServeAsync, static _ => { }, NullLoggerFactory.Instance, HttpProtocols.Http2);
        await _rig.StartAsync(() =>
        {
            if (!_round.IsCompleted)
                _asked.TrySetResult();
            return _round;
        });
        if (!isRelayed)
            return;
        var leader = new S3Place(null, new(new Http1Client(
            async _ => await HttpWire.ConnectAsync(_rig.Port), Hang.Limit, TimeProvider.System)), "http://a", default);
        var relay = new S3Relay(
            _ => Task.FromResult(leader), _yarp.GetRequiredService<IHttpForwarder>(), new(_meter), Hang.Limit);
        _relay = await AppsPort.OpenAsync(new(IPAddress.Loopback, 0), relay.HandleAsync, NullLoggerFactory.Instance);
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await Eventually.TrueAsync(() => Task.FromResult(_rig.Uses == 0));
        await (_relay?.DisposeAsync() ?? default);
        await _rig.DisposeAsync();
        await _app.DisposeAsync();
        await _yarp.DisposeAsync();
        _meter.Dispose();
    }

    [Fact]
    public async Task Messages_stream_in_both_directions_and_the_status_follows_them()
    {
        _rig.Instance.Refusals = 2;
        using var call = await CallAsync("/Echo");
        foreach (var message in new[] { "a", new string('b', 20_000), "c" })
        {
            await call.SendAsync(message);
            Assert.Equal(message, await call.ReadAsync(message.Length));
            _rig.Time.Advance(2 * RoutedRequest.ResponseTimeout);
        }
        await call.Requests.Writer.CompleteAsync();
        Assert.Equal("grpc-status: 0, seen: HTTP/2 shop.localhost trailers", await call.EndAsync());
    }

    [Fact]
    public async Task A_call_that_ends_while_its_client_still_sends_has_its_status()
    {
        using var call = await CallAsync("/Early");
        Assert.Equal("grpc-status: 8", await call.EndAsync());
    }

    [Fact]
    public async Task A_status_without_messages_stays_in_the_head()
    {
        using var call = await CallAsync("/Missing");
        Assert.Equal(["12"], call.Response.Headers.GetValues("grpc-status"));
        // Kestrel declares this length only for a head that ends its stream.
        Assert.Equal((0, ""), (call.Response.Content.Headers.ContentLength, await call.EndAsync()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_message_waits_for_replication_and_is_withheld_if_that_fails(bool isReplicated)
    {
        using var call = await CallAsync("/Echo");
        var round = new TaskCompletionSource();
        _round = round.Task;
        await call.SendAsync("saved");
        var reading = call.ReadAsync(5);
        await _asked.Task.WaitAsync(Hang.Limit);
        Assert.False(reading.IsCompleted);

        if (isReplicated)
            round.SetResult();
        else
            round.SetException(new IOException("fenced"));
        Assert.Equal(isReplicated ? "saved" : "", await reading);
        await call.Requests.Writer.CompleteAsync();
        Assert.StartsWith(isReplicated ? "grpc-status: 0" : "grpc-status: 14", await call.EndAsync());
    }

    [Fact]
    public async Task The_app_sees_its_client_leave()
    {
        (await CallAsync("/Echo")).Dispose();
        await _left.Task.WaitAsync(Hang.Limit);
    }

    [Fact]
    public async Task An_error_of_the_node_is_a_status()
    {
        _rig.Instance.Refusals = int.MaxValue;
        using var call = await CallAsync("/Echo");
        Assert.Equal(["14"], call.Response.Headers.GetValues("grpc-status"));
        Assert.StartsWith("Unavailable%3A", call.Response.Headers.GetValues("grpc-message").Single());
    }

    [Fact]
    public async Task The_standard_health_check_needs_SERVING_and_replaces_a_request_that_gets_no_response()
    {
        _rig.Instance.Serve = ServeConnectionAsync;
        Assert.Null(await _rig.Link.ProbeAsync(GrpcHealth.Path, null, default));
        _health = 2;
        Assert.Matches("SERVING", await _rig.Link.ProbeAsync(GrpcHealth.Path, null, default));

        _rig.Instance.Serve = async socket =>
        {
            _rig.Instance.Serve = ServeConnectionAsync;
            await socket.DisposeAsync();
        };
        Assert.Equal(503, await _rig.Link.AskStatusAsync(null, default));
    }

    async Task ServeConnectionAsync(Stream socket)
    {
        await using (socket)
            await _app.ServeAsync(socket, default);
    }

    async Task ServeAsync(HttpContext http)
    {
        var (request, response) = (http.Request, http.Response);
        response.ContentType = Grpc.ContentType;
        if (request.Path == "/Missing")
        {
            response.Headers["grpc-status"] = "12";
            return;
        }
        http.RequestAborted.Register(() => _left.TrySetResult());
        await response.Body.FlushAsync();
        if (request.Path == GrpcHealth.Path)
            await response.Body.WriteAsync(new byte[] { 0, 0, 0, 0, 2, 8, _health });
        response.AppendTrailer("grpc-status", request.Path == "/Early" ? "8" : "0");
        if (request.Path != "/Echo")
            return;
        await request.Body.CopyToAsync(response.Body);
        response.AppendTrailer("seen", $"{request.Protocol} {request.Host} {request.Headers.TE}");
        response.AppendTrailer("x-quil-error", "forged");
    }

    async Task<Call> CallAsync(string path)
    {
        _rig.Instance.Serve = ServeConnectionAsync;
        var requests = new Pipe();
        var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{_relay?.Number ?? _rig.Port}{path}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { Host = "shop.localhost" },
            Content = new PipeContent(requests.Reader) { Headers = { ContentType = new("application/grpc+proto") } },
        };
        var response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead).WaitAsync(Hang.Limit);
        return new(requests, response, await response.Content.ReadAsStreamAsync());
    }

    sealed record Call(Pipe Requests, HttpResponseMessage Response, Stream Body) : IDisposable
    {
        public async Task SendAsync(string text) => await Requests.Writer.WriteAsync(Encoding.ASCII.GetBytes(text));

        public async Task<string> ReadAsync(int length)
        {
            var bytes = new byte[length];
            var count = await Body.ReadAtLeastAsync(bytes, length, false).AsTask().WaitAsync(Hang.Limit);
            return Encoding.ASCII.GetString(bytes, 0, count);
        }

        /// <returns>The trailers, without a message.</returns>
        public async Task<string> EndAsync()
        {
            Assert.Empty(await ReadAsync(1));
            return string.Join(", ", Response.TrailingHeaders.Where(one => one.Key != "grpc-message")
                .Select(one => $"{one.Key}: {one.Value.Single()}"));
        }

        public void Dispose() => Response.Dispose();
    }

    sealed class PipeContent(PipeReader source) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context)
            => SerializeToStreamAsync(stream, context, default);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            await stream.FlushAsync(cancellationToken);
            await source.CopyToAsync(PipeWriter.Create(stream), cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
