using System.Net;
using System.Runtime.InteropServices;
using QuilActors.Cli.Node;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app dev</c>: starts a temporary network of one node for a <see cref="DevSession"/>.</summary>
static class DevVerb
{
    const int DefaultBasePort = 10_600, PortStep = 20, PortAttempts = 10;

    public static Command Build(CliContext context)
    {
        var (folder, name) = (DeployVerb.FolderArgument(), DeployVerb.NameOption());
        var (database, volumes) = (DeployVerb.DatabaseOption(), DeployVerb.VolumeOption());
        var basePort = NumberOption.Of(
            "--base-port", "gateway port of the node; apps use this plus 6", 1_300, 65_000, DefaultBasePort);
        var stack = new StackOptions();
        var sets = ConfigOptions.SetOption("one setting of the node");
        return Verb.Plain("dev", "Run an app on a temporary node; redeploy on change", async (parsed, cancel) =>
        {
            var path = parsed.GetValue(folder)!;
            var flags = new DeployFlags(
                parsed.GetValue(name), HasDatabase: parsed.GetValue(database), Volumes: parsed.GetValue(volumes));
            var app = new DevApp(path, flags with { With = stack.AddOnsOf(parsed) }, stack.FlagsOf(parsed));
            RequireApp(context, app);
            var attempts = parsed.GetResult(basePort) is { Implicit: false } ? 1 : PortAttempts;
            var home = Directory.CreateTempSubdirectory("quil-").FullName;
            try
            {
                var layout = FreeLayout(home, parsed.GetValue(basePort), attempts);
                DevnetSetup.Prepare(layout);
                using var node = new ChildNode(
                    layout.Nodes[0], allowWrite: false, Devnet.WithProcesses(parsed.GetValue(sets)));
                context.Say(parsed, "starting a temporary node; Ctrl-C stops it and deletes its data\n"
                    + $"other commands reach it with --home {ShellWord.Quote(home)}");
                await RunAsync(context, parsed, node, app, cancel);
                return ExitCode.Ok;
            }
            finally
            {
                FileTree.Delete(home);
            }
        }, [folder, name, database, volumes, .. stack.All, basePort, sets]);
    }

    static void RequireApp(CliContext context, DevApp app)
    {
        try
        {
            app.Load(context);
        }
        catch (CliException e) when (e.Code == "Settings")
        {
            // The session reports this, and waits for the correction.
        }
    }

    static DevnetLayout FreeLayout(string home, int basePort, int attempts)
        => Enumerable.Range(0, attempts).Select(i => new DevnetLayout(home, 1, basePort + i * PortStep))
            .FirstOrDefault(static layout => layout.Nodes[0].Ports.Append(layout.Nodes[0].AppsPort)
                .All(static port => FreePort.Is(IPAddress.Loopback, port)))
            ?? throw new CliException(ExitCode.Usage, "PortInUse", $"the ports for base port {basePort} are in use",
                "choose others with --base-port N");

    static async Task RunAsync(
        CliContext context, ParseResult parsed, ChildNode node, DevApp app, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            stop.Cancel();
        });
        using var admin = AdminClient.ForSocket(
            node.Layout.AdminSocket, TimeSpan.FromSeconds(parsed.GetValue(context.Options.Timeout)));
        node.TryStart();
        try
        {
            await new DevSession(context, parsed, node, admin, app).RunAsync(stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Ctrl-C is the normal way to end this command.
        }
        finally
        {
            await node.StopAsync(context.ExtendStop);
        }
    }
}
