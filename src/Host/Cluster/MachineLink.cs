using System.Net;
using System.Text;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Machines;

namespace QuilActors.Host.Cluster;

/// <summary>The connection pool for relaying requests to the leader.</summary>
sealed class MachineLink : IDisposable
{
    static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The other end closes after 60 s.</summary>
    static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(50);

    readonly CancellationTokenSource _ended = new();
    readonly HttpMessageInvoker _client;

    public MachineLink(Machine leader, ClusterCertificate certificate)
    {
        Machine = leader.Address;
        // TLS is set up here because HttpClient would keep a separate pool for each client's Host header.
        _client = new HttpMessageInvoker(new SocketsHttpHandler
        {
            ConnectCallback = (_, cancel) => ConnectAsync(cancel),
            ConnectTimeout = ConnectTimeout,
            PooledConnectionIdleTimeout = IdleMax,
            // The leader decides whether it wants the body.
            Expect100ContinueTimeout = TimeSpan.FromMinutes(10),
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ActivityHeadersPropagator = null,
            RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
            ResponseHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
        });
        var apps = new HttpMessageInvoker(new Http1Client(async cancel =>
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limit.CancelAfter(ConnectTimeout);
            return await ConnectAsync(limit.Token);
        }, IdleMax, TimeProvider.System));
        _ended.Token.Register(_client.Dispose);
        _ended.Token.Register(apps.Dispose);
        var address = Protocols.Machines.Machine.AddressOf(leader.Host, leader.StreamPort);
        Place = new S3Place(null, _client, $"http://{address}", _ended.Token) { AppClient = apps };

        ValueTask<Stream> ConnectAsync(CancellationToken cancel) => MachineStream.ConnectAsync(
            new DnsEndPoint(leader.Host, leader.StreamPort), certificate, MachineStream.Requests, cancel);
    }

    public S3Place Place { get; }

    /// <summary>The machine's address in the cluster.</summary>
    public string Machine { get; }

    /// <summary>Aborts the requests in flight after a grace period.</summary>
    public void End(TimeSpan rest) => _ended.CancelAfter(rest);

    public void Dispose() => _ended.Cancel();
}
