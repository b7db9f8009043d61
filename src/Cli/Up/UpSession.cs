using System.Diagnostics;
using System.Runtime.InteropServices;
using QuilActors.Host.Apps;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Up;

/// <summary>One run of <c>quil up</c>: prepares the home, starts and monitors the nodes, prints a summary and stops
/// them.</summary>
sealed class UpSession(CliContext context, ParseResult parsed, DevnetLayout layout, UpOptions options)
{
    static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    /// <summary>The status line is refreshed this often until all nodes are up, and afterwards.</summary>
    static readonly TimeSpan EagerTick = TimeSpan.FromMilliseconds(200), CalmTick = TimeSpan.FromSeconds(1);

    /// <summary>Heads differ while a frame propagates; the summary waits this long for them to converge.</summary>
    static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(5);

    readonly Stopwatch _clock = Stopwatch.StartNew();
    readonly bool _jsonl = parsed.GetValue(context.Options.Output) is OutputFormat.Jsonl or OutputFormat.Json;
    double? _firstFrameSeconds;
    volatile bool _terminalClosed;

    public async Task<int> RunAsync(CancellationToken cancel)
    {
        await RequireStoppedAsync(cancel);
        Devnet.RequireFreePorts(layout);
        foreach (var node in layout.Nodes.Where(node => !FreePort.Is(System.Net.IPAddress.Loopback, node.MqttPort)))
            context.Complain($"quil: port {node.MqttPort} is in use, so {node.Name} has MQTT over WebSocket only");
        foreach (var node in layout.Nodes.Where(
            node => layout.HasTls && !FreePort.Is(System.Net.IPAddress.Loopback, node.MqttTlsPort)))
            context.Complain($"quil: port {node.MqttTlsPort} is in use, so {node.Name} has no port for MQTT over TLS");
        foreach (var node in layout.Nodes.Where(node => !FreePort.Is(System.Net.IPAddress.Loopback, node.AppsPort)))
        {
            context.Complain($"quil: port {node.AppsPort} is in use, so {node.Name} does not serve apps over HTTP\n"
                + "hint: free that port, or choose others with --base-port N");
        }
        if (options.IsMarket)
            LocalMarket.Claim(layout, options.Holders, options.Validators);
        DevnetSetup.Prepare(layout, profile: options.IsFairLaunch ? FairLaunchOption.ProfileFor(layout) : null);
        var market = options.IsMarket
            ? LocalMarket.Prepare(layout, options.Holders, options.HolderBytes, options.Validators, options.Cores)
            : null;
        var holders = market is not null ? [.. market.AccountNodes, .. market.Holders] : LocalHolders.Prepare(
            layout, options.Holders, options.HolderBytes,
            skipped => context.Complain($"quil: {skipped.Message}\nhint: {skipped.Hint}"));
        using var devnet = new Devnet(
            layout, options.AllowWrite, options.Sets, holders, LocalHosts.In(layout.Home, options.Hosts));
        using var sampler = new NodeSampler(devnet.Nodes);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = _terminalClosed = true;
            stop.Cancel();
        });
        var down = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ControlServer? control = null;
        _clock.Restart();
        devnet.Start();
        try
        {
            control = await ControlServer.StartAsync(devnet, async () =>
            {
                await stop.CancelAsync();
                await down.Task;
            }, stop.Token);
            var failures = new NodeFailures(devnet, context.Complain);
            await WaitUntilServing(devnet, sampler, failures, stop.Token);
            var storage = holders.Count == 0 || market is not null ? null : await AddHoldersAsync(devnet, stop.Token);
            if (market is not null)
                await FundAsync(devnet, market, stop.Token);
            var hosts = await new LocalHosts(devnet).StartAsync(
                failure => context.Complain($"quil: {failure.Message}\nhint: {failure.Hint}"), stop.Token);
            var screen = new UpScreen(context, parsed) { Storage = storage, Hosts = hosts };
            if (!_jsonl && market is not null)
                await screen.ShowMarketAsync(layout, market, stop.Token);
            else if (!_jsonl)
                await screen.ShowBoxAsync(layout, stop.Token);
            var consensus = market is null ? null : new LocalConsensus(layout, market);
            var exit = await Watch(sampler, failures, consensus, stop.Token);
            // A script that runs the network for a set time learns from the exit code that a node failed.
            return !stop.IsCancellationRequested && devnet.FindCrashed() is { } failed ? throw failed.WhyEnded() : exit;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return ExitCode.Ok; // Ctrl-C or `quil stop` before the network served.
        }
        finally
        {
            await StopAsync(devnet);
            down.SetResult();
            if (control is not null)
                await control.DisposeAsync();
        }
    }

    async Task<StorageStatusView?> AddHoldersAsync(Devnet devnet, CancellationToken stop)
    {
        try
        {
            return await new HolderRegistration(devnet).RunAsync(stop);
        }
        catch (CliException e)
        {
            context.Complain($"quil: not all holders were added: {e.Message}\nhint: the next `quil up` tries again");
            return null;
        }
    }

    async Task FundAsync(Devnet devnet, LocalMarket market, CancellationToken stop)
    {
        try
        {
            await new MarketFunding(devnet, market, line => context.Say(parsed, line), stop).RunAsync();
        }
        catch (CliException e)
        {
            context.Complain($"quil: the market is not ready: {e.Message}\nhint: the next `quil up` tries again");
        }
    }

    // Must run before anything in the home is written.
    async Task RequireStoppedAsync(CancellationToken cancel)
    {
        using var control = new ControlClient(layout.ControlSocket);
        if (await control.IsServedAsync(cancel))
            throw new CliException(ExitCode.Conflict, "Running", $"the network of {layout.Home} is up already",
                "see `quil status`, end it with `quil stop`, or start another one with another --home and --base-port");
    }

    async Task WaitUntilServing(Devnet devnet, NodeSampler sampler, NodeFailures failures, CancellationToken stop)
    {
        var screen = new UpScreen(context, parsed);
        var wait = new StartWait(devnet.Nodes, sampler.AnswersOf, _clock.Elapsed);
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        do
        {
            await tick.WaitForNextTickAsync(stop);
            foreach (var silent in wait.Poll(await Take(sampler, stop), _clock.Elapsed))
            {
                screen.ClearLine();
                context.Complain($"quil: {silent.Message}\nhint: {silent.Hint}");
            }
            failures.RequireSurvivor();
            screen.ShowWait(wait, isLive: !_jsonl);
        }
        while (!wait.IsOver);
    }

    async Task<int> Watch(NodeSampler sampler, NodeFailures failures, LocalConsensus? consensus, CancellationToken stop)
    {
        var screen = new UpScreen(context, parsed);
        using var tick = new PeriodicTimer(_jsonl ? Tick : EagerTick);
        ulong? shown = null;
        try
        {
            while (options.Duration is null || _clock.Elapsed < options.Duration)
            {
                await tick.WaitForNextTickAsync(stop);
                failures.Report(screen.ClearLine);
                if (consensus is { IsRenewalDue: true })
                    await consensus.RenewFileAsync(stop);
                var samples = await Take(sampler, stop);
                var line = UpStatusLine.Of(samples);
                if (_jsonl && line.Frame != shown)
                    context.Print(line.ToJson());
                else if (!_jsonl)
                    screen.ShowTick(samples, failures.EndedHolders);
                shown = line.Frame;
                if (tick.Period == EagerTick && UpText.States(samples) == UpText.AllUp)
                    tick.Period = CalmTick;
            }
        }
        catch (OperationCanceledException)
        {
            // Ctrl-C or `quil stop`: the way to end a network without --for.
        }
        if (_terminalClosed)
            return ExitCode.Ok;
        screen.EndTick();
        var last = await Settle(sampler);
        var summary = UpSummary.Of(last, _firstFrameSeconds);
        if (_jsonl)
            context.Print(summary.ToJson());
        else
            screen.ShowSummary(summary);
        return ExitCode.Ok;
    }

    /// <summary>Samples until all running nodes have the same head; on timeout, returns the last samples.</summary>
    async Task<IReadOnlyList<NodeSample>> Settle(NodeSampler sampler)
    {
        using var limit = new CancellationTokenSource(SettleTimeout);
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        var samples = await Take(sampler, CancellationToken.None);
        try
        {
            while (!UpSummary.AreHeadsEqual(samples) && await tick.WaitForNextTickAsync(limit.Token))
                samples = await Take(sampler, limit.Token);
        }
        catch (OperationCanceledException)
        {
            // The heads did not converge, which the summary reports.
        }
        return samples;
    }

    async Task<IReadOnlyList<NodeSample>> Take(NodeSampler sampler, CancellationToken cancel)
    {
        var samples = await sampler.TakeAsync(cancel);
        if (_firstFrameSeconds is null && samples.Any(s => s.Status?.Head is { Number: > 0 }))
            _firstFrameSeconds = _clock.Elapsed.TotalSeconds;
        return samples;
    }

    async Task StopAsync(Devnet devnet)
    {
        // Writing to a terminal that is gone fails.
        var (isShown, isExplained) = (!_jsonl && !_terminalClosed, false);
        if (isShown)
            context.Say(parsed, "stopping ...");
        var killed = await devnet.StopAsync(whileWaiting: () =>
        {
            context.ExtendStop?.Invoke();
            if (isShown && devnet.Nodes.Any(node => node.IsRunning && node.StopExtensions > 1)
                && !Interlocked.Exchange(ref isExplained, true))
                context.Say(parsed, StopExtension.Notice);
        });
        File.Delete(layout.ControlSocket);
        foreach (var name in _terminalClosed ? [] : killed)
            context.Complain($"quil: {name} did not stop by itself and was killed; it recovers from its journal");
    }
}

/// <param name="Duration">When to end by itself; null: never.</param>
/// <param name="AllowWrite">Actors of the nodes can be changed from outside.</param>
/// <param name="Sets">Settings of all nodes, as pairs <c>path=value</c>.</param>
sealed record UpOptions(TimeSpan? Duration, bool AllowWrite, IReadOnlyList<string> Sets)
{
    /// <summary>Null for the holders that the home has.</summary>
    public int? Holders { get; init; }

    /// <summary>Null for the hosts that the home has.</summary>
    public int? Hosts { get; init; }

    public long? HolderBytes { get; init; }

    public bool IsMarket { get; init; }

    /// <summary>A home keeps its launch without it.</summary>
    public bool IsFairLaunch { get; init; }

    /// <summary>Of each holder of a market; null keeps its number.</summary>
    public int? Cores { get; init; }

    /// <summary>The first holders of a market that validate. A home keeps those that it has.</summary>
    public int Validators { get; init; }
}
