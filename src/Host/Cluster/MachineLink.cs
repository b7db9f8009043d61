using System.Net;
using System.Text;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Machines;

namespace QuilActors.Host.Cluster;

/// <summary>The connection pool for relaying requests to the leader.</summary>
sealed class MachineLink : IDisposable
{
    readonly CancellationTokenSource _ended = new();
    readonly HttpMessageInvoker _client;

    public MachineLink(Machine leader, ClusterCertificate certificate)
    {
        Machine = leader.Address;
        // TLS is set up here because HttpClient would keep a separate pool for each client's Host header.
        _client = new HttpMessageInvoker(new SocketsHttpHandler
        {
            ConnectCallback = (_, cancel) => MachineStream.ConnectAsync(
                new DnsEndPoint(leader.Host, leader.StreamPort), certificate, MachineStream.Requests, cancel),
            ConnectTimeout = TimeSpan.FromSeconds(5),
            // The other end closes after 60 s.
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(50),
            // The leader decides whether it wants the body.
            Expect100ContinueTimeout = TimeSpan.FromMinutes(10),
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ActivityHeadersPropagator = null,
            RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
            ResponseHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
        });
        _ended.Token.Register(_client.Dispose);
        var address = Protocols.Machines.Machine.AddressOf(leader.Host, leader.StreamPort);
        Place = new S3Place(null, _client, $"http://{address}", _ended.Token);
    }

    public S3Place Place { get; }

    /// <summary>The machine's address in the cluster.</summary>
    public string Machine { get; }

    /// <summary>Aborts the requests in flight after a grace period.</summary>
    public void End(TimeSpan rest) => _ended.CancelAfter(rest);

    public void Dispose() => _ended.Cancel();
}
