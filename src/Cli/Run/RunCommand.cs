using QuilActors.Cli.Node;
using QuilActors.Host;
using QuilActors.Host.Cluster;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Machines;

namespace QuilActors.Cli.Run;

/// <summary><c>quil run</c>: one node in this process, until it is told to stop.</summary>
static class RunCommand
{
    public static Command Build(CliContext context)
    {
        var sources = new ConfigOptions();
        var allowWrite = AllowWriteOption();
        var join = new Option<string[]>("--join")
        {
            Description = "join this node's cluster through another machine; not needed with a shared database",
            HelpName = "host:port",
            DefaultValueFactory = _ => [],
        };
        return Verb.Plain("run", "Run one node in the foreground", async (parsed, cancel) =>
        {
            SpareMemory.LimitArenas();
            var settings = Load();
            UnlockKeys(context, settings);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            if (parsed.GetValue(StopSignals.ExitWithParent))
            {
                _ = WatchStandardInput(stop, settings.Links);
                context.ExtendStop += () => context.Error.WriteLine(StopSignals.ExtensionRequest);
            }
            while (await RunUntilReloadAsync(context, settings, Load, stop.Token))
                settings = Load() with { Links = settings.Links };
            return ExitCode.Ok;

            NodeSettings Load() => SettingsLoader.Read(sources.LoadTree(
                context, parsed, [.. FlagsOf(parsed.GetValue(allowWrite), parsed.GetValue(join)!)]));
        }, [.. sources.All, allowWrite, join, StopSignals.ExitWithParent]);
    }

    /// <returns>Whether the node has stopped in order to start with new settings.</returns>
    static async Task<bool> RunUntilReloadAsync(
        CliContext context, NodeSettings settings, Func<NodeSettings> load, CancellationToken cancel)
    {
        if (settings.HostStateFile is not null)
        {
            await RunHostAsync(context, settings, context.Output, cancel);
            return false;
        }
        using var reload = new CancellationTokenSource();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, reload.Token);
        using var traces = TraceExport.Start(settings, context.Output);
        settings = settings with { ExtendStop = context.ExtendStop };
        if (settings.Holder.IsStandalone)
            await HolderNode.RunAsync(settings, context.Output, stop.Token);
        else
            await RunMemberAsync(context, settings with { Reload = new(load, reload.CancelAsync) }, stop);
        return reload.IsCancellationRequested && !cancel.IsCancellationRequested;
    }

    public static async Task RunHostAsync(
        CliContext context, NodeSettings settings, TextWriter log, CancellationToken cancel)
    {
        using var traces = TraceExport.Start(settings, log);
        await HostNode.RunAsync(settings with { ExtendStop = context.ExtendStop }, log, cancel);
    }

    /// <summary>Refuses a wrong passphrase before the node writes anything.</summary>
    static void UnlockKeys(CliContext context, NodeSettings settings)
    {
        if (context.OwnsProcess)
            KeyLock.OfProcess = KeyLock.Current;
        KeyLock.Current.Verify(settings.Node.KeyFile);
    }

    /// <summary>A method of its own, so that a holder does not load the types of a member.</summary>
    static async Task RunMemberAsync(CliContext context, NodeSettings settings, CancellationTokenSource stop)
    {
        await using var cluster = settings.Cluster is null
            ? null
            : await MachineCluster.StartAsync(settings, context.Output);
        cluster?.WhenTold(stop.CancelAsync);
        if (cluster is not null && !settings.Cluster!.Roles.HasFlag(MachineRoles.Network))
        {
            await using var server = await StandByServer.StartAsync(settings, cluster, stop.Token);
            await Task.WhenAny(Task.Delay(Timeout.Infinite, stop.Token));
        }
        for (var isAgain = false;
            await RunAsync(settings, context.Output, isAgain, cluster, stop.Token) is { } end;)
        {
            isAgain = true;
            if (end.IsOutdated)
                throw new CliException(ExitCode.Usage, "Outdated", end.Reason, UnsupportedLevelException.Remedy);
            if (end.IsForked)
            {
                throw new CliException(ExitCode.Integrity, "Forked", $"the node ended: {end.Reason}",
                    "the members must agree on a branch; `quil journal show finality/..` shows the votes");
            }
            if (!end.StandsBy)
                throw new CliException(ExitCode.Failed, "NodeEnded", $"the node ended: {end.Reason}",
                    "see the log above; when restarted, the node recovers from its journal");
        }
    }

    /// <summary>Runs the node and returns why it ended; null if it was asked to stop.</summary>
    static async Task<NodeEnd?> RunAsync(
        NodeSettings settings, TextWriter output, bool isAgain, MachineCluster? cluster, CancellationToken stop)
    {
        if (stop.IsCancellationRequested)
            return null;
        try
        {
            await using var node = await Host.Node.StartAsync(settings, output, isAgain, stop, cluster);
            using var memory = new SpareMemory();
            var stopped = new TaskCompletionSource();
            await using var _ = stop.Register(stopped.SetResult);
            return await Task.WhenAny(stopped.Task, node.Ended) == node.Ended ? await node.Ended : null;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Stopped while on standby.
            return null;
        }
    }

    static IEnumerable<string> FlagsOf(bool allowWrite, string[] join)
    {
        if (allowWrite)
            yield return "quil.admin.allow-write=on";
        if (join.Length > 0)
            yield return $"quil.cluster.join=\"{string.Join(",", join)}\"";
    }

    public static Option<bool> AllowWriteOption() => new("--allow-write")
    { Description = "allow admin commands that change actors, journals, snapshots, shards or the cluster" };

    /// <summary>Stops the node when the pipe from its parent closes, which also happens if the parent dies. Each line
    /// read describes the link faults to inject. Even an asynchronous read of the console blocks a thread, and the pool
    /// has only one for each core, so this takes its own.</summary>
    static Task WatchStandardInput(CancellationTokenSource stop, LinkFaults links) => Task.Factory.StartNew(() =>
    {
        using var input = new StreamReader(Console.OpenStandardInput());
        while (input.ReadLine() is { } line)
            links.Read(line);
        stop.Cancel();
    }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
