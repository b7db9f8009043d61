using System.Text.Json;
using System.Threading.Channels;
using Akka.Streams;
using Akka.Streams.Dsl;
using QuilActors.Actors.Inspection;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>GET /api/v1/actors/trace: streams one actor's messages as JSON Lines for a limited time.</summary>
sealed class TraceEndpoint(AdminContext context)
{
    const int SecondsMax = 3600;
    const int PerSecondMax = 10_000;

    /// <summary>Messages buffered for a slow client; further ones are dropped.</summary>
    const int WaitingMax = 1000;

    public async Task HandleAsync(HttpContext http)
    {
        var path = ActorEndpoints.Path(http);
        var direction = http.Request.Query["direction"].ToString() switch
        {
            "" or "both" => TraceDirection.Both,
            "in" => TraceDirection.In,
            "out" => TraceDirection.Out,
            _ => throw AdminException.BadRequest("direction must be in, out or both"),
        };
        var limit = (int)NodeEndpoints.Number(http, "limit", 1, PerSecondMax, 100);
        var seconds = NodeEndpoints.Number(http, "seconds", 1, SecondsMax, 10);
        var waiting = Channel.CreateBounded<TraceLine>(
            new BoundedChannelOptions(WaitingMax) { FullMode = BoundedChannelFullMode.DropWrite });
        using var trace = Begin(path, direction, limit, waiting.Writer);
        await JsonLines.BeginAsync(http);
        await Source.ChannelReader(waiting.Reader)
            .TakeWithin(TimeSpan.FromSeconds(seconds))
            .Via(http.RequestAborted.AsFlow<TraceLine>(cancelGracefully: true))
            .SelectAsync(1, async message =>
            {
                await JsonLines.WriteAsync(http, JsonSerializer.SerializeToUtf8Bytes(
                    message with { Skipped = trace.Skipped }, AdminJson.Default.TraceLine));
                return message;
            })
            .RunWith(Sink.Ignore<TraceLine>(), context.System.Materializer());
    }

    ActorTrace Begin(string path, TraceDirection direction, int limit, ChannelWriter<TraceLine> waiting)
    {
        try
        {
            return Inspector.Of(context.System).Trace(path, direction, limit, message => waiting.TryWrite(message))
                ?? throw ActorEndpoints.NoActor(path);
        }
        catch (InvalidOperationException e)
        {
            throw new AdminException(409, AdminErrors.Conflict, e.Message, "stop another trace first");
        }
    }
}
