using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Admin;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Cluster;

/// <summary>The admin API and dashboard of a standby machine. It stops before the node's own servers bind the same
/// ports.</summary>
sealed class StandByServer : IAsyncDisposable
{
    readonly AdminPort _admin;
    readonly ILoggerFactory _logs;

    StandByServer(AdminPort admin, ILoggerFactory logs) => (_admin, _logs) = (admin, logs);

    /// <exception cref="Setup.SetupException">A port or a file is unusable.</exception>
    public static async Task<StandByServer> StartAsync(
        NodeSettings settings, MachineCluster cluster, CancellationToken cancel)
    {
        var logs = LoggerFactory.Create(static builder => builder.SetMinimumLevel(LogLevel.None));
        var context = new StandByContext
        {
            Cluster = cluster.Access,
            Metrics = cluster.Gateway.Metrics,
            PortFault = () => cluster.Gateway.Apps?.Issues(hasApps: false).FirstOrDefault(one => one.IsFault)?.Message,
            Token = AdminAccess.Token(settings.Admin.TokenFile),
            DashboardUrl = AdminAccess.DashboardUrl(settings.Admin),
            IsOpenToOthers = !System.Net.IPAddress.IsLoopback(settings.Admin.Listen.Address),
            AllowWrite = settings.Admin.AllowWrite,
        };
        try
        {
            var tls = GatewayTls.At(settings.Admin.TlsListen, cluster.Tls);
            var admin = await AdminPort.StartAsync(settings.Admin.PlainListen, tls, settings.Admin.Socket,
                app =>
                {
                    AdminGateway.MapStandBy(app, context, logs.CreateLogger<AdminGateway>());
                    Dashboard.Map(app);
                }, logs, cancel);
            return new StandByServer(admin, logs);
        }
        catch (Exception e)
        {
            logs.Dispose();
            throw StartErrors.Explain(e) ?? e;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        _logs.Dispose();
    }
}
