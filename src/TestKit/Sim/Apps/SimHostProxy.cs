using System.Text;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Hosts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Stands in for HTTP and tunnels between one life of a member and its hosts. It uses the real streams, and
/// keeps those of HTTP open for further requests.</summary>
/// <param name="os">Gives the member's /user/os.</param>
sealed class SimHostProxy(Func<IActorRef> os)
{
    const int BytesMax = 1 << 20;

    readonly Dictionary<Bytes32, Stack<FrameStream>> _idle = [];

    /// <summary>The host's end. A frame's id is the status, and 0 if the request has not reached the app.</summary>
    public static async Task ServeAsync(HostRuntime host, Stream stream, CancellationToken cancel)
    {
        for (var frames = new FrameStream(stream); ;)
        {
            var request = TextOf(await frames.ReadAsync(BytesMax, cancel)).Split(' ', 3);
            var response = host.Ports.Directory.Find(request[0]) is { } app
                && host.Router.TryEnter(app, request[1] is "" ? null : request[1]) is { } use
                ? await SimProcesses.ServeAsync(use, request[2]) : null;
            await frames.WriteAsync(FrameOf(response?.Status ?? 0, response?.Text ?? ""), cancel);
        }
    }

    /// <summary>The host's end of a tunnel with one request. Call it in a turn of that host.</summary>
    public static async Task<SimResponse> TunnelAsync(HostRuntime host, LinkUse use, string request)
    {
        try
        {
            await using var stream = await host.OpenAsync(HostStream.Tunnel, default);
            var frames = new FrameStream(stream);
            await frames.WriteAsync(FrameOf(0, $"{use} {request}"), default);
            var response = await frames.ReadAsync(BytesMax, default);
            return new((int)response.Id, TextOf(response));
        }
        catch (IOException failure)
        {
            return new(502, failure.Message);
        }
    }

    /// <summary>The member's end.</summary>
    public static async Task ServeTunnelAsync(
        Stream stream, Func<LinkUse, string, Task<SimResponse>> relay, CancellationToken cancel)
    {
        var frames = new FrameStream(stream);
        var request = TextOf(await frames.ReadAsync(BytesMax, cancel)).Split(' ', 2);
        var response = await relay(LinkUse.Parse(request[0])!, request[1]);
        await frames.WriteAsync(FrameOf(response.Status, response.Text), cancel);
    }

    /// <returns>Null if the request did not reach the app.</returns>
    public async Task<SimResponse?> ForwardAsync(Bytes32 host, string app, string? service, string request)
    {
        var idle = _idle.GetValueOrDefault(host) ?? (_idle[host] = []);
        FrameStream? frames;
        try
        {
            if (!idle.TryPop(out frames))
            {
                var acceptor = await os().Ask<IHostAcceptor>(new GetHostAcceptor(), Deadlines.Files);
                frames = new(await acceptor.OpenAsync(host, default));
            }
            await frames.WriteAsync(FrameOf(0, $"{app} {service} {request}"), default);
        }
        catch (IOException)
        {
            idle.Clear();
            return null;
        }
        try
        {
            var response = await frames.ReadAsync(BytesMax, default);
            idle.Push(frames);
            return response.Id == 0 ? null : new((int)response.Id, TextOf(response));
        }
        catch (IOException failure)
        {
            return new(502, failure.Message);
        }
    }

    static HostFrame FrameOf(int status, string text)
        => new(HostFrameKind.Data, (uint)status, Encoding.UTF8.GetBytes(text));

    static string TextOf(HostFrame frame) => Encoding.UTF8.GetString(frame.Body.Span);
}
