using System.Diagnostics.Metrics;
using Akka.Actor;
using QuilActors.Actors.Audit;
using QuilActors.Actors.Services;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Mqtt;

/// <summary>The MQTT gateway: it hands client streams to the node's hub, which starts with the first one.</summary>
/// <param name="os">/user/os.</param>
/// <param name="rootKeys">The root access keys, which are not in the service table.</param>
/// <param name="meter">Where dropped messages are counted.</param>
/// <param name="origins">The origins that may open a WebSocket, besides the admin port's own.</param>
sealed class MqttGateway(IActorRef os, IAccessKeys rootKeys, Meter meter, IReadOnlyList<string> origins)
{
    static readonly TimeSpan HubWaitMax = TimeSpan.FromSeconds(30);

    readonly FindHub _find = new(rootKeys.Secret, meter.CreateCounter<long>(
        "quil_mqtt_dropped_total", description: "Messages that a subscriber did not get, by reason."));

    internal IReadOnlyList<string> Origins => origins;

    internal AuditTrail? Audit { get; init; }

    internal int SubscriptionsMax
    {
        get => _find.SubscriptionsMax;
        init => _find = _find with { SubscriptionsMax = value };
    }

    /// <summary>Middleware that serves MQTT WebSockets and passes the rest to <paramref name="buckets"/>.</summary>
    public RequestDelegate Before(RequestDelegate buckets) => new MqttEndpoints(this).Before(buckets);

    /// <summary>Serves a client until it disconnects.</summary>
    /// <param name="stream">The caller keeps ownership.</param>
    /// <param name="finish">Closes the sending side of the connection.</param>
    /// <param name="stop">The node stops.</param>
    public Task ServeAsync(Stream stream, Func<CancellationToken, Task> finish, CancellationToken stop)
        => ServeAsync(stream, isAdmin: false, origin: null, finish, stop);

    internal async Task ServeAsync(Stream stream, bool isAdmin, RequestContext? origin,
        Func<CancellationToken, Task> finish, CancellationToken stop)
    {
        if (await TryAskAsync<HubFound>(os, _find, stop) is not { Hub: { } hub })
            return;
        var line = new MqttTransport(stream, hub, isAdmin, origin) { Audit = Audit };
        if (await TryAskAsync<LineOpened>(hub, new LineOpened(line), stop) is null)
            line.Close();
        await line.RunAsync(finish, stop);
    }

    static async Task<T?> TryAskAsync<T>(IActorRef actor, object question, CancellationToken stop)
        where T : class
    {
        try
        {
            return await actor.Ask<T>(question, HubWaitMax, stop);
        }
        catch (Exception e) when (e is AskTimeoutException or OperationCanceledException)
        {
            return null;
        }
    }
}
