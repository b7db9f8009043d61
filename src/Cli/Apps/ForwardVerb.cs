using System.Net;
using System.Net.WebSockets;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app forward</c>: listens on this machine, and takes each connection through the admin API to a
/// port of an app.</summary>
sealed class ForwardVerb(CliContext context, AdminClient admin, AdminRoute route)
{
    public static Command Build(CliContext context)
    {
        var app = new AppArgument();
        var target = new Argument<string>("target") { Description = ServiceTargets.Form };
        var listen = new Option<string?>("--listen")
        {
            Description = "local port, or address and port; by default the same port of 127.0.0.1, or else a free one",
            HelpName = "port",
        };
        return Verb.Ask(context, "forward", "Connect a local port to a port of a process app, until Ctrl-C",
            async (parsed, admin, print, cancel) =>
            {
                var remote = ServiceTargets.Parse(parsed.GetValue(target)!) ?? throw new CliException(ExitCode.Usage,
                    "Usage", $"cannot forward to '{parsed.GetValue(target)}'", $"name {ServiceTargets.Form}");
                var local = parsed.GetValue(listen) is { } text ? ParseAddress(text) : null;
                var route = app.Route(parsed, AppProcessRoutes.Forward).With(AppProcessRoutes.Target, $"{remote}");
                await admin.DoAsync(route, null, cancel);
                using var listener = local is null ? ListenPreferring(remote.Port) : Listen(local);
                if (!IPAddress.IsLoopback(listener.Address.Address))
                    context.Complain($"quil: anyone who reaches {listener.Address} can use this tunnel");
                print.Line(new AppForwardView(parsed.GetValue(app)!, $"{remote}", $"{listener.Address}"),
                    AppViewJson.Default.AppForwardView,
                    static one => $"forwarding {one.Address} to {one.Target} of {one.App}; Ctrl-C ends it");
                await context.Output.FlushAsync(cancel);
                await new ForwardVerb(context, admin, route).RunAsync(listener, cancel);
            }, app, target, listen);
    }

    static IPEndPoint ParseAddress(string text)
    {
        var full = text.Trim().Split(':') switch
        {
            [var port] => $"{IPAddress.Loopback}:{port}",
            ["" or "localhost", var port] => $"{IPAddress.Loopback}:{port}",
            _ => text.Trim(),
        };
        return IPEndPoint.TryParse(full, out var address) ? address : throw new CliException(ExitCode.Usage, "Usage",
            $"cannot listen on '{text}'", "name a port such as 15432, or an address and port such as 0.0.0.0:15432");
    }

    static PortForward ListenPreferring(int port)
        => PortForward.TryListen(new(IPAddress.Loopback, port), out _) ?? Listen(new(IPAddress.Loopback, 0));

    static PortForward Listen(IPEndPoint address) => PortForward.TryListen(address, out var problem)
        ?? throw new CliException(ExitCode.Failed, "CannotListen", problem!, "choose a free port with --listen 0");

    Task RunAsync(PortForward listener, CancellationToken cancel)
        => listener.RunAsync(() => TryOpenAsync(cancel), Report, cancel);

    async Task<WebSocket?> TryOpenAsync(CancellationToken cancel)
    {
        try
        {
            return await admin.OpenSocketAsync(route, PortForward.Protocol, cancel);
        }
        catch (CliException failure)
        {
            Report(failure.Message);
            return null;
        }
    }

    void Report(string cause) => context.Complain($"quil: a connection failed: {cause}");
}
