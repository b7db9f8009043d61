using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Up;

/// <summary>The control API of a local network, on a unix socket that only its owner can open: <c>POST /kill/n2</c>,
/// <c>/restart/n2</c>, <c>/links?sides=n1,n2|n3</c>, <c>/stop</c>. It responds on completion: 204, 404 for an unknown
/// node, 409 for a node in the wrong state, or 422 with the cause of a failure.</summary>
sealed class ControlServer : IAsyncDisposable
{
    readonly WebApplication _app;

    ControlServer(WebApplication app) => _app = app;

    /// <param name="stop">Ends the network; done when all its nodes are down.</param>
    public static async Task<ControlServer> StartAsync(Devnet devnet, Func<Task> stop, CancellationToken cancel)
    {
        var socket = devnet.Layout.ControlSocket;
        File.Delete(socket);
        // The default builders read appsettings.json, and watch the whole working directory for changes to it.
        var builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddRoutingCore();
        using var name = new SocketName(socket);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(name.Short));
        var app = builder.Build();
        app.MapPost("/kill/{node}", (string node, CancellationToken request) => OnNode(devnet, node,
            may: child => child.IsRunning, child => devnet.KillAsync(child, request)));
        app.MapPost("/restart/{node}", (string node, CancellationToken request) => OnNode(devnet, node,
            may: _ => true, child => devnet.RestartAsync(child, request)));
        app.MapPost("/links", (string? sides, int? delay, int? loss) => OnLinks(devnet, sides, delay, loss));
        app.MapPost("/stop", async () =>
        {
            await stop();
            return Results.NoContent();
        });
        await app.StartAsync(cancel);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(socket, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return new ControlServer(app);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    /// <summary>Omitted parameters keep their values; a request without any removes all faults.</summary>
    static IResult OnLinks(Devnet devnet, string? sides, int? delay, int? loss)
    {
        if (sides is null && delay is null && loss is null)
        {
            devnet.SetLinks(LabLinks.None);
            return Results.NoContent();
        }
        var (links, fault) = (devnet.Links, "");
        if (sides is not null)
        {
            if (LabLinks.ReadSides(sides, [.. devnet.Nodes.Select(static node => node.Layout.Name)], out fault)
                is not { } parts)
                return Results.Text(ControlClient.Write(new CliException(ExitCode.Usage, "BadSides", fault,
                    "name each node once, like \"n1,n2|n3\"")), statusCode: StatusCodes.Status422UnprocessableEntity);
            links = links with { Sides = parts };
        }
        devnet.SetLinks(links with
        {
            DelayMilliseconds = delay ?? links.DelayMilliseconds,
            LossPercent = loss ?? links.LossPercent,
        });
        return Results.NoContent();
    }

    static async Task<IResult> OnNode(
        Devnet devnet, string name, Func<ChildNode, bool> may, Func<ChildNode, Task> order)
    {
        if (devnet.Find(name) is not { } node)
            return Results.NotFound();
        if (!may(node))
            return Results.Conflict();
        try
        {
            await order(node);
            return Results.NoContent();
        }
        catch (CliException e)
        {
            return Results.Text(ControlClient.Write(e), statusCode: StatusCodes.Status422UnprocessableEntity);
        }
    }
}
