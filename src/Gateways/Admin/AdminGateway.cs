using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Metrics;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin API, served on the admin port and the Unix socket. See docs/openapi.json.</summary>
sealed class AdminGateway
{
    AdminGateway()
    {
    }

    /// <summary>Adds the middleware and all routes; the routing services must be registered. Any other endpoint of
    /// <paramref name="app"/> then requires authentication unless it is marked <c>AllowAnonymous</c>.</summary>
    public static void MapQuilAdmin(WebApplication app, AdminContext context, ILogger<AdminGateway> log)
    {
        var pipeline = new AdminPipeline(context.CurrentToken ?? new(context.Token), context.AllowWrite,
            context.Cluster is not null, context.IsOpenToOthers, context.Time, log)
        {
            AdmitKey = (http, id, secret) => GraphPrincipal.AdmitAsync(context, http, id, secret),
            IssuedTokens = context.Services is { } services
                ? new(services, context.Time) { TrustsNetworkTokens = context.TrustsNetworkTokens }
                : null,
        };
        app.Use(static next => HttpSpans.Around("admin", next, static one => one.Path.StartsWithSegments("/api")));
        app.Use((http, next) => AdminAudit.RecordAsync(context.Actors.Audit, http, next));
        pipeline.UseMiddleware(app);
        var mqtt = new Mqtt.MqttEndpoints(context.Mqtt);
        pipeline.Map(app, context.DashboardUrl,
        [
            new NodeEndpoints(context), new MeshEndpoints(context), new ActorEndpoints(context),
            new JournalEndpoints(context), new LogEndpoints(context), new ObjectEndpoints(context),
            new StorageEndpoints(context), new TokenEndpoints(context), new ChainEndpoints(context),
            new ShardPlanEndpoints(context), new MemberEndpoints(context), new UpgradeEndpoints(context),
            new ChatEndpoints(context), new MixEndpoints(context), new AuditEndpoints(context),
            new KeyEndpoints(context), new BucketEndpoints(context), new QuotaEndpoints(context),
            new LookupEndpoints(context), new MarketEndpoints(context), new ServerEndpoints(context),
            new Sparql.SparqlEndpoints(context.Graphs), new JoinEndpoints(context), new HostEndpoints(context),
            new ClusterEndpoints(context.Cluster), new CertificateEndpoints(context.Certificates),
            new ServiceEndpoints(context.Services, context.Files), new AdminTokenEndpoints(context.Services),
            new AppEndpoints(context), new AppCallEndpoints(context), new AppActorEndpoints(context),
            new AppProcessEndpoints(context), new AppRunEndpoints(context), new AppDatabaseEndpoints(context),
            new AppPostgresEndpoints(context),
            new AppBuildEndpoints(context), new AppVariableEndpoints(context), new AppScheduleEndpoints(context),
            new AppJobEndpoints(context), new CommandJobEndpoints(context),
            new AppReceiptEndpoints(context), new StripeEndpoints(context),
            new AccountEndpoints(context), new BackupEndpoints(context), new AppForwardEndpoints(context),
            new AppLinkEndpoints(context),
            new AlertEndpoints(context), new StoredLogEndpoints(context), new RelayEndpoints(context), mqtt,
        ], [.. new ProbeEndpoints(context).Handlers, .. mqtt.PublicHandlers]);
    }

    /// <summary>Maps the admin port of a standby machine: only probes, metrics, sessions and cluster routes.</summary>
    public static void MapStandBy(WebApplication app, StandByContext context, ILogger<AdminGateway> log)
    {
        var pipeline = new AdminPipeline(new(context.Token), context.AllowWrite, hasCluster: true,
            context.IsOpenToOthers, TimeProvider.System, log);
        pipeline.UseMiddleware(app);
        // A standby's S3 gateway relays requests, so it is ready whenever some machine leads and its ports are open.
        var ready = ProbeRoutes.Ready.HandleRaw(http =>
        {
            var fault = context.Cluster.State().Leader is null ? context.Why() : context.PortFault();
            http.Response.StatusCode = fault is null ? 200 : 503;
            return http.Response.WriteAsync($"{fault ?? "ok"}\n", http.RequestAborted);
        });
        var metrics = ProbeRoutes.Metrics.HandleRaw(http => ProbeEndpoints.MetricsAsync(http, context.Metrics));
        pipeline.Map(app, context.DashboardUrl, [new ClusterEndpoints(context.Cluster)],
            [ProbeEndpoints.Live, ready, metrics],
            _ => throw new AdminException(503, AdminErrors.Unavailable, context.Why(),
                "send the request to the leading machine; see `quil cluster ls`"));
    }
}

/// <summary>What the admin API needs on a standby machine, while another machine runs the node.</summary>
sealed record StandByContext
{
    public required ClusterAccess Cluster { get; init; }

    /// <summary>Why visitors cannot connect to this machine; null if they can.</summary>
    internal Func<string?> PortFault { get; init; } = static () => null;

    /// <summary>The metrics of this process.</summary>
    public required MetricsText Metrics { get; init; }

    /// <summary>The bearer token for the TCP port.</summary>
    public required string Token { get; init; }

    public string DashboardUrl { get; init; } = "";

    public bool IsOpenToOthers { get; init; }

    public bool AllowWrite { get; init; }

    /// <summary>The message for refused requests, which names the leading machine.</summary>
    public string Why() => Cluster.State().Leader is { } leader
        ? $"this machine stands by; {leader.Name} currently runs the node"
        : "this machine stands by; no machine currently runs the node";
}
