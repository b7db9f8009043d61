using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.Oblivious;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes of the admin port and the unix socket; the table is in this room's README.</summary>
public sealed class AdminGateway
{
    AdminGateway()
    {
    }

    /// <summary>Adds the guard and all routes. Needs routing in the services. Whatever is mapped on this port needs a
    /// caller who is known, unless its endpoint says <c>AllowAnonymous</c>.</summary>
    public static void MapQuilAdmin(WebApplication app, AdminContext context, ILogger<AdminGateway> log)
    {
        var door = new AdminDoor(context.Token, context.AllowWrite, context.Cluster is not null,
            context.IsOpenToOthers, context.Time, log)
        { AdmitKey = (http, id, secret) => Sparql.KeyHolder.AdmitAsync(context, http, id, secret) };
        door.Open(app);
        var probes = new ProbeEndpoints(context);
        foreach (var (path, answer) in (ReadOnlySpan<(string, RequestDelegate)>)[
            ("/livez", ProbeEndpoints.LiveAsync), ("/readyz", probes.ReadyAsync), ("/healthz", probes.HealthAsync),
            ("/metrics", probes.MetricsAsync)])
            app.MapGet(path, answer).AllowAnonymous().WithMetadata(new ForOtherMachines());
        var mqtt = new Mqtt.MqttEndpoints(context.Mqtt);
        mqtt.Map(app);
        door.Map(app, context.DashboardUrl,
        [
            new NodeEndpoints(context), new MeshEndpoints(context), new ActorEndpoints(context),
            new JournalEndpoints(context), new LogEndpoints(context), new ObjectEndpoints(context),
            new StorageEndpoints(context), new TokenEndpoints(context), new ChainEndpoints(context),
            new ShardPlanEndpoints(context), new MemberEndpoints(context),
            new ChatEndpoints(context), new MixEndpoints(context),
            new KeyEndpoints(context), new BucketEndpoints(context),
            new LookupEndpoints(context),
            new Sparql.SparqlEndpoints(context.Graphs),
            new ClusterEndpoints(context.Cluster, context.AllowWrite), new Services.ServiceEndpoints(context.Services),
            mqtt,
        ]);
    }

    /// <summary>The same port of a machine where the node does not run: only what is about machines is answered.
    /// </summary>
    public static void MapStandBy(WebApplication app, StandByContext context, ILogger<AdminGateway> log)
    {
        var door = new AdminDoor(context.Token, context.AllowWrite, hasCluster: true,
            context.IsOpenToOthers, TimeProvider.System, log);
        door.Open(app);
        app.MapGet("/livez", ProbeEndpoints.LiveAsync).AllowAnonymous().WithMetadata(new ForOtherMachines());
        // Its S3 gateway serves while the node runs anywhere.
        app.MapGet("/readyz", http =>
        {
            var isReady = context.Cluster.State().Leader is not null;
            http.Response.StatusCode = isReady ? 200 : 503;
            return http.Response.WriteAsync(isReady ? "ok\n" : context.Why() + "\n", http.RequestAborted);
        }).AllowAnonymous().WithMetadata(new ForOtherMachines());
        app.MapGet("/metrics", http => ProbeEndpoints.MetricsAsync(http, context.Metrics))
            .AllowAnonymous().WithMetadata(new ForOtherMachines());
        door.Map(app, context.DashboardUrl, [new ClusterEndpoints(context.Cluster, context.AllowWrite)],
            _ => throw new AdminException(503, AdminErrors.Unavailable, context.Why(),
                "ask the machine that leads; see `quil cluster ls`"));
    }
}

/// <summary>What the admin edge serves while another machine is the node.</summary>
public sealed record StandByContext
{
    public required ClusterAccess Cluster { get; init; }

    /// <summary>Of this machine's process.</summary>
    public required MetricsText Metrics { get; init; }

    /// <summary>Opens the TCP port for programs.</summary>
    public required string Token { get; init; }

    public string DashboardUrl { get; init; } = "";

    public bool IsOpenToOthers { get; init; }

    public bool AllowWrite { get; init; }

    /// <summary>That this machine stands by, and for which one.</summary>
    public string Why() => Cluster.State().Leader is { } leader
        ? $"this machine stands by; {leader.Name} is the node now"
        : "this machine stands by; no machine is the node now";
}
