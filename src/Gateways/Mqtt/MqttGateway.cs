using System.Diagnostics.Metrics;
using Akka.Actor;
using QuilActors.Actors.Os.Services;
using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.Mqtt;

/// <summary>The edge of MQTT: it gives streams to the node's hub, which starts with the first one.</summary>
/// <param name="os">/user/os.</param>
/// <param name="rootKeys">The keys that the table does not hold.</param>
/// <param name="meter">Where dropped messages are counted.</param>
/// <param name="origins">Of the pages that may open a WebSocket, beside those of the admin port itself.</param>
public sealed class MqttGateway(IActorRef os, IAccessKeys rootKeys, Meter meter, IReadOnlyList<string> origins)
{
    static readonly TimeSpan HubWaitMax = TimeSpan.FromSeconds(30);

    readonly FindHub _find = new(rootKeys.Secret, meter.CreateCounter<long>(
        "quil_mqtt_dropped_total", description: "Messages that a subscriber did not get, by reason."));

    internal IReadOnlyList<string> Origins => origins;

    /// <summary>What serves the gateway's ports: these WebSockets, and <paramref name="buckets"/> all else.</summary>
    public RequestDelegate Before(RequestDelegate buckets) => new MqttEndpoints(this).Before(buckets);

    /// <summary>Serves a client to its end.</summary>
    /// <param name="stream">Stays the caller's.</param>
    /// <param name="finish">Tells the client that nothing more comes.</param>
    /// <param name="stop">The node stops.</param>
    public Task ServeAsync(Stream stream, Func<CancellationToken, Task> finish, CancellationToken stop)
        => ServeAsync(stream, isAdmin: false, finish, stop);

    internal async Task ServeAsync(
        Stream stream, bool isAdmin, Func<CancellationToken, Task> finish, CancellationToken stop)
    {
        if (await TryAskAsync<HubFound>(os, _find, stop) is not { Hub: { } hub })
            return;
        var line = new ClientLine(stream, hub, isAdmin);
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
