using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.S3;
using QuilActors.Host.Settings;
using QuilActors.Storage.Ports;
using Yarp.ReverseProxy.Forwarder;

namespace QuilActors.Host.Cluster;

/// <summary>S3 on a machine that is one of several. It listens as long as the process lives: requests go to the node,
/// wherever it runs, between machines over mutual TLS.</summary>
sealed class MachineGateway : IAsyncDisposable
{
    /// <summary>So long a request waits for the node: longer than it needs to start on another machine, shorter than a
    /// client's patience.</summary>
    static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    readonly Meter _meter = new("quil.relay");
    readonly NodePlace _node;
    readonly List<WebApplication> _servers = [];

    MachineGateway(ClusterView view, ClusterCertificate certificate)
    {
        Metrics = new MetricsText(meter => meter == _meter);
        _node = new NodePlace(view, leader => new MachineLink(leader, certificate));
    }

    /// <summary>What this machine counts while the node runs on another one.</summary>
    public MetricsText Metrics { get; }

    /// <summary>Begins to listen for clients and for the other machines.</summary>
    /// <exception cref="ListenerException">A port cannot be had.</exception>
    public static async Task<MachineGateway> StartAsync(
        IPEndPoint clients, ClusterSettings cluster, ClusterView view, ClusterCertificate certificate, IBlobStore disk,
        ILoggerFactory logs, GatewayTls? https = null)
    {
        var gateway = new MachineGateway(view, certificate);
        try
        {
            var edge = GatewayServer.BuildEdge(
                logs, clients, https, static services => services.AddHttpForwarder(), NodeStay.FarewellMax);
            var relay = new S3Relay(
                gateway._node.FindAsync, edge.Services.GetRequiredService<IHttpForwarder>(),
                new GatewayMetrics(gateway._meter), WaitMax);
            edge.Run(relay.HandleAsync);
            await gateway.StartAsync(edge, "gateway", GatewayServer.AddressOf(clients, https));

            var streams = new IPEndPoint(cluster.Listen.Address, cluster.Listen.Port + 1);
            var tls = new TlsHandshakeCallbackOptions
            {
                OnConnection = _ => ValueTask.FromResult(certificate.ForServer()),
            };
            var back = GatewayServer.Build(logs, options => options.Listen(streams, port => port.UseHttps(tls)),
                static services => services.AddSingleton<IMemoryPoolFactory<byte>, LargeBuffers>());
            var blobs = new BlobServer(disk);
            back.Run(http => MachineStream.IsFor(MachineStream.Blobs, http)
                ? blobs.HandleAsync(http)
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

    /// <summary>The node runs here until the result is disposed, which waits for the answers that have begun.</summary>
    /// <param name="answer">Answers a request.</param>
    /// <param name="hurry">Cancelled when another machine may be the node already.</param>
    public IAsyncDisposable Serve(RequestDelegate answer, CancellationToken hurry = default)
        => _node.Stay(answer, hurry);

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
            await GatewayServer.StopAsync(server);
        await _node.DisposeAsync();
        Metrics.Dispose();
        _meter.Dispose();
    }

    async Task StartAsync(WebApplication server, string what, string address)
    {
        _servers.Add(server);
        await GatewayServer.StartAsync(server, what, address, CancellationToken.None);
    }

    /// <summary>Requests of other machines are not sent on: two that take each other for the node would do it for ever.
    /// </summary>
    async Task AnswerMachineAsync(HttpContext http)
    {
        S3Relay.Restore(http);
        if (!await _node.TryHereAsync(http))
            http.Response.StatusCode = S3Relay.NotHere;
    }
}
