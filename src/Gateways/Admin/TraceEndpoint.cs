using System.Text.Json;
using System.Threading.Channels;
using Akka.Streams;
using Akka.Streams.Dsl;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Inspection;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>GET /api/v1/actors/trace: streams one actor's messages as JSON Lines for a limited time.</summary>
sealed class TraceEndpoint(AdminContext context)
{
    /// <summary>Messages buffered for a slow client; further ones are dropped.</summary>
    const int WaitingMax = 1000;

    public async Task HandleAsync(HttpContext http)
    {
        var path = ActorEndpoints.Path(http);
        var direction = http.Text(ActorRoutes.Direction) switch
        {
            "" or "both" => TraceDirection.Both,
            "in" => TraceDirection.In,
            "out" => TraceDirection.Out,
            _ => throw AdminException.BadRequest("direction must be in, out or both"),
        };
        var limit = (int)http.Number(ActorRoutes.Rate);
        var seconds = http.Number(ActorRoutes.Seconds);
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
                    message with { Skipped = trace.Skipped }, ActorRoutes.Trace.Line));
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
