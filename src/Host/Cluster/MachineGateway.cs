using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Certificates;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.S3;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Storage.Ports;
using Yarp.ReverseProxy.Forwarder;

namespace QuilActors.Host.Cluster;

/// <summary>The S3 and app endpoints of a cluster machine. It listens for the life of the process and relays requests
/// to the leader, over mutual TLS if that is another machine.</summary>
sealed class MachineGateway : IAsyncDisposable
{
    /// <summary>How long a request waits for a leader: longer than a failover, shorter than a client's
    /// timeout.</summary>
    static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    readonly Meter _meter = new("quil.relay");
    readonly LeaderRouter _node;
    readonly List<WebApplication> _servers = [];
    S3Relay? _relay;
    SharedCertificates? _shared;

    MachineGateway(ClusterView view, ClusterCertificate certificate)
    {
        Metrics = new MetricsText(meter => meter == _meter);
        _node = new LeaderRouter(view, leader => new MachineLink(leader, certificate));
        Certificates = new CertificateRelay(view, certificate);
    }

    public CertificateRelay Certificates { get; }

    /// <summary>The relay's metrics, served while this machine is on standby.</summary>
    public MetricsText Metrics { get; }

    /// <summary>Null before <see cref="OpenAppsAsync"/>.</summary>
    public AppsPorts? Apps { get; private set; }

    /// <summary>Begins to listen for clients and for the other machines.</summary>
    /// <exception cref="ListenerException">A port cannot be bound.</exception>
    public static async Task<MachineGateway> StartAsync(
        IPEndPoint? clients, ClusterSettings cluster, ClusterView view, ClusterCertificate certificate, IBlobStore disk,
        ILoggerFactory logs, GatewayTls? https = null)
    {
        var gateway = new MachineGateway(view, certificate);
        try
        {
            var edge = GatewayServer.BuildEdge(
                logs, clients, https, static services => services.AddHttpForwarder(), LocalNodeHandler.DrainTimeout);
            gateway._relay = new S3Relay(
                gateway._node.FindAsync, edge.Services.GetRequiredService<IHttpForwarder>(),
                new GatewayMetrics(gateway._meter), WaitMax)
            {
                RefuseAppAsync = static (http, error) => (error.Status == 503 ? AppHttpError.Unavailable(error.Message)
                    : new AppHttpError(error.Status, error.Code, error.Message)).SendAsync(http),
            };
            edge.Run(gateway._relay.HandleAsync);
            await gateway.StartAsync(edge, "gateway", GatewayServer.AddressOf(clients, https));

            var streams = new IPEndPoint(cluster.Listen.Address, cluster.Listen.Port + 1);
            var tls = new TlsHandshakeCallbackOptions
            {
                OnConnection = _ => ValueTask.FromResult(certificate.ForServer()),
            };
            var back = GatewayServer.Build(logs, options =>
            {
                options.RequestHeaderEncodingSelector = HeaderEncoding.OfRequest;
                options.Listen(streams, port => port.UseHttps(tls));
            }, static services => services.AddSingleton<IMemoryPoolFactory<byte>, LargeBuffers>());
            var blobs = new BlobServer(disk);
            back.Run(http => MachineStream.IsFor(MachineStream.Blobs, http) ? blobs.HandleAsync(http)
                : MachineStream.IsFor(MachineStream.Certificates, http) ? gateway.Certificates.HandleAsync(http)
                : gateway.AnswerMachineAsync(http));
            await gateway.StartAsync(back, "port for other machines", $"{streams}");
            return gateway;
        }
        catch
        {
            await gateway.DisposeAsync();
            throw;
        }
    }

    /// <summary>Relays the apps' port too. The leader tells its requests apart by <see cref="S3Relay.IsForApp"/>.
    /// </summary>
    public async Task OpenAppsAsync(AppsSettings settings, ServerCertificates? certificates, Action<string> warn)
        => Apps = await AppsPorts.OpenAsync(settings, certificates, http =>
        {
            http.Features.Set(new AppRequestFeature());
            return _relay!.HandleAsync(http);
        }, NullLoggerFactory.Instance, warn);

    /// <summary>Keeps a copy of the ACME certificates for the life of this gateway.</summary>
    public SharedCertificates FollowCertificates(CertificateFolder? folder = null)
        => _shared ??= new(Certificates.WatchAsync, folder, TimeProvider.System);

    /// <summary>Serves requests locally until the result is disposed, which drains those in flight.</summary>
    /// <param name="answer">Answers a request.</param>
    /// <param name="hurry">Cancelled when another machine may already lead.</param>
    public IAsyncDisposable Serve(RequestDelegate answer, CancellationToken hurry = default)
        => _node.ServeLocally(answer, hurry);

    public async ValueTask DisposeAsync()
    {
        if (_shared is not null)
            await _shared.DisposeAsync();
        Certificates.Dispose();
        var apps = Apps?.DisposeAsync().AsTask() ?? Task.CompletedTask;
        foreach (var server in _servers)
            await GatewayServer.StopAsync(server);
        await apps;
        await _node.DisposeAsync();
        Metrics.Dispose();
        _meter.Dispose();
    }

    async Task StartAsync(WebApplication server, string what, string address)
    {
        _servers.Add(server);
        await GatewayServer.StartAsync(server, what, address, CancellationToken.None);
    }

    /// <summary>Never relays a request twice: two machines that each take the other for the leader would
    /// loop.</summary>
    async Task AnswerMachineAsync(HttpContext http)
    {
        S3Relay.Restore(http);
        if (!await _node.TryHereAsync(http))
            http.Response.StatusCode = S3Relay.NotHere;
    }
}
