using System.Runtime.Versioning;
using QuilActors.Protocols.Files;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox;

/// <summary>Runs a node's process apps. It starts nothing and touches no file before its first use.</summary>
/// <param name="outbound">Null if the sandboxes have no way out.</param>
[SupportedOSPlatform("linux")]
sealed class ProcessSandbox(SandboxSettings settings, OutboundAccess? outbound = null)
    : IProcessSandbox, IAsyncDisposable
{
    const string NamespaceRemedy = "it needs user namespaces: on Ubuntu, run `sysctl "
        + "kernel.apparmor_restrict_unprivileged_userns=0`; in Docker, add docker-compose.apps.yml; or set "
        + "quil.apps.sandbox = off to run apps with all the rights of the node";

    const string Off = "an image needs the sandbox; remove quil.apps.sandbox = off";

    static readonly TimeSpan EvictionInterval = TimeSpan.FromMinutes(10), StopTimeMax = TimeSpan.FromSeconds(5);

    readonly Lock _gate = new();
    readonly List<SandboxedProcess> _processes = [];
    readonly PeriodicTimer _scrubSteps = new(Timeout.InfiniteTimeSpan);
    Task<ArchiveCache>? _cache;
    Task<MachineRuntimes>? _finding;
    Task? _trial, _networkTrial, _runcTrial, _scrub;
    MachineRuntimes? _runtimes;
    BrokerProcess? _broker;
    Timer? _evictions;
    bool _isDisposed;

    /// <summary>The process group of the broker, once that has been started.</summary>
    public int? BrokerId => _broker?.Id;

    /// <summary>For builds, they replace the rules for apps.</summary>
    public OutboundRules BuildRules { get; init; } = new([]);

    public DiskFaults? DiskFaults { get; init; }

    /// <summary>The clock by which archives are evicted and verified.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    string ArchivesFolder => Path.Join(settings.Folder, "archives");

    public async Task<ProcessSupport> SupportAsync(CancellationToken cancel)
    {
        var runtimes = await RuntimesAsync().WaitAsync(cancel);
        var support = new ProcessSupport(null, MachineRuntimes.Platform, runtimes.Installed, settings.IsIsolated);
        try
        {
            await Shared(ref _trial, TrialAsync).WaitAsync(cancel);
            return support with { ContainerProblem = settings.IsIsolated ? SubordinateIds.OfThisProcess.Problem : Off };
        }
        catch (Refusal refusal)
        {
            return support with { Problem = refusal.Message };
        }
    }

    public async Task UnpackAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
        => await (await CacheAsync().WaitAsync(cancel)).UnpackAsync(archive, source, cancel);

    public async Task<long> ShrinkArchivesAsync(long bytes, IReadOnlyList<string> kept)
        => Directory.Exists(ArchivesFolder) && await CacheAsync() is var cache
            ? await SetUpAsync(() => cache.Shrink(bytes, kept)) : 0;

    public async Task UnpackImageAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
        => await (await CacheAsync().WaitAsync(cancel))
            .UnpackAsync(archive, source, ArchiveUse.Image, owners => RunningBroker().SetOwners(owners), cancel);

    public async Task UnpackBoundAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
        => await (await CacheAsync().WaitAsync(cancel))
            .UnpackAsync(archive, source, ArchiveUse.Bound, owners => RunningBroker().SetOwners(owners), cancel);

    public async Task DiscardAsync(AppFile archive)
    {
        var cache = await CacheAsync();
        await SetUpAsync(() => cache.Discard(ArchiveCache.KeyOf(archive.Sha256, ArchiveUse.Plain)));
    }

    public async Task VerifyAsync(AppFile archive, CancellationToken cancel)
        => await (await CacheAsync().WaitAsync(cancel))
            .VerifyAsync(ArchiveCache.KeyOf(archive.Sha256, ArchiveUse.Plain));

    public async Task<string?> FindNetworkProblemAsync(CancellationToken cancel)
    {
        try
        {
            await Shared(ref _networkTrial, TryNetworkAsync).WaitAsync(cancel);
            return null;
        }
        catch (Refusal refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>Tries runc until it has worked once, so that installing it needs no restart.</summary>
    public async Task<RuncSupport> FindRuncAsync(CancellationToken cancel)
    {
        var runc = RuncSupport.Find(settings);
        try
        {
            if (runc.Problem is null)
                await Shared(ref _runcTrial, () => TryRuncAsync(runc)).WaitAsync(cancel);
            return runc;
        }
        catch (Refusal refusal)
        {
            return runc with { Problem = refusal.Message };
        }
    }

    public async Task<ISandboxedProcess> StartAsync(ProcessSpec spec, CancellationToken cancel)
    {
        var runc = spec is { Container: not null, Inside: null } ? await FindRuncAsync(cancel) : null;
        if (runc is { Program: not null, Init: not null, Problem: { } problem })
            spec.OnOutput($"{problem}, so {RuncSupport.Loss}");
        if (spec is { Limits.Processors: not null, Inside: null } && !Cgroup.LimitsProcessors(settings.Cgroup))
            spec.OnOutput("cpus is not enforced, because the node has no cgroup for processors; set quil.apps.cgroup");
        var process = await LaunchAsync(spec, runc is { Problem: null } ? runc : null, cancel);
        try
        {
            await process.Started.WaitAsync(cancel);
            return process;
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    /// <exception cref="Refusal">This machine cannot mount volumes.</exception>
    public async Task<FuseMount> MountAsync()
    {
        if (!settings.IsIsolated)
            throw new Refusal(IVolumeFiles.Unsupported, "volumes need the sandbox; remove quil.apps.sandbox = off");
        await Shared(ref _trial, TrialAsync);
        return await SetUpAsync(() => VolumeMounter.Mount(settings, RunningBroker()));
    }

    public async ValueTask DisposeAsync()
    {
        lock (_gate)
            _isDisposed = true;
        _scrubSteps.Dispose();
        _processes.ForEach(process => process.Kill());
        await Task.WhenAll(_processes.Select(process => process.Removed)).WaitAsync(StopTimeMax)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_evictions is not null)
            await _evictions.DisposeAsync();
        if (_broker is not null)
            await _broker.DisposeAsync();
        await (_scrub ?? Task.CompletedTask).WaitAsync(StopTimeMax)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    static async Task<T> SetUpAsync<T>(Func<T> work)
    {
        try
        {
            return await Blocking.RunAsync(work);
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            throw new Refusal(Refusal.Unavailable, $"cannot set up a sandbox: {fault.Message}");
        }
    }

    static void Evict(ArchiveCache cache)
    {
        try
        {
            cache.Evict();
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            // The next deploy evicts too, and reports it.
        }
    }

    /// <summary>One task serves all callers. After a failure, the next caller starts it again.</summary>
    TTask Shared<TTask>(ref TTask? task, Func<TTask> start) where TTask : Task
    {
        lock (_gate)
            return task is null or { IsFaulted: true } ? task = start() : task;
    }

    Task<MachineRuntimes> RuntimesAsync()
    {
        lock (_gate)
        {
            if (_runtimes is { IsCurrent: false })
                (_runtimes, _finding) = (null, null);
            return Shared(ref _finding, () => Task.Run(
                async () => _runtimes = await MachineRuntimes.FindAsync(settings.SearchPath, CancellationToken.None)));
        }
    }

    Task<ArchiveCache> CacheAsync() => Shared(ref _cache, () => SetUpAsync(() =>
    {
        Directory.CreateDirectory(settings.Folder, FileTree.OwnerOnly);
        PreparedSandbox.DeleteAll(settings);
        var cache = new ArchiveCache(ArchivesFolder, settings.Owner, Time)
        {
            DiskFaults = DiskFaults,
            CheckOwned = check => RunningBroker().Run(check),
            StopUsersAsync = StopUsersAsync,
        };
        lock (_gate)
        {
            _evictions = _isDisposed ? null : new(_ => Evict(cache), null, EvictionInterval, EvictionInterval);
            _scrub = _isDisposed ? null : ScrubAsync(cache);
        }
        return cache;
    }));

    async Task ScrubAsync(ArchiveCache cache)
    {
        _scrubSteps.Period = CheckSchedule.StepInterval;
        while (await _scrubSteps.WaitForNextTickAsync())
        {
            try
            {
                await cache.ScrubAsync();
            }
            catch (Exception fault) when (FileTree.IsFileError(fault))
            {
                // A damaged archive could not be discarded. The next pass finds it again.
            }
        }
    }

    async Task StopUsersAsync(string archive)
    {
        List<SandboxedProcess> users;
        lock (_gate)
            users = _processes.FindAll(process => process.Sandbox.RunsFrom.Contains(archive));
        await Task.WhenAll(users.Select(static process => process.KillForDamageAsync())).WaitAsync(StopTimeMax)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Kernels, containers and security modules forbid namespaces in many ways, so only a trial tells.
    /// </summary>
    async Task TrialAsync()
    {
        string? said = null;
        var spec = new ProcessSpec([], AppProcess.Shell(":")) { OnOutput = line => said ??= line };
        await using var process = await LaunchAsync(spec, runc: null, CancellationToken.None);
        if (await process.Exited is { IsSuccess: false } exit)
        {
            throw new Refusal(Refusal.Unavailable, $"the sandbox does not work: {said ?? $"a trial {exit.Message}"}"
                + (settings.IsIsolated ? $"; {NamespaceRemedy}" : ""));
        }
    }

    async Task TryNetworkAsync()
    {
        var spec = new ProcessSpec([], AppProcess.Shell(":")) { Host = new("trial", StackHost.NumberMax) };
        await using var process = await LaunchAsync(spec, runc: null, CancellationToken.None);
        if (await process.Exited is { IsSuccess: false } exit)
        {
            throw new Refusal(Refusal.Unavailable,
                $"services need a network, but a trial {exit.Message}; run `modprobe -a bridge veth` as root");
        }
    }

    async Task TryRuncAsync(RuncSupport runc)
    {
        string? said = null;
        var spec = new ProcessSpec([], [RuncPlan.InitPath, "--version"])
        {
            MountPoint = ProcessSpec.ImageRoot,
            Container = new() { Init = ContainerInit.Reaper },
            IsStrict = true,
            OnOutput = line => said ??= line,
        };
        await using var process = await LaunchAsync(spec, runc, CancellationToken.None);
        if (await process.Exited is { IsSuccess: false } exit)
            throw new Refusal(Refusal.Unavailable, $"runc does not work ({said ?? $"a trial {exit.Message}"})");
    }

    async Task<SandboxedProcess> LaunchAsync(ProcessSpec spec, RuncSupport? runc, CancellationToken cancel)
    {
        var (cache, runtimes) = (await CacheAsync().WaitAsync(cancel), await RuntimesAsync().WaitAsync(cancel));
        var sandbox = await SetUpAsync(
            () => new PreparedSandbox(settings, spec, cache, runtimes, OutboundOf(spec)?.Rules ?? new([]), runc));
        try
        {
            await VolumeMounter.ProvideAsync(sandbox, cancel);
            return await SetUpAsync(() => Launch(sandbox, cache));
        }
        catch
        {
            await Blocking.RunAsync(sandbox.Dispose);
            throw;
        }
    }

    OutboundAccess? OutboundOf(ProcessSpec spec) => outbound is null ? null
        : spec.IsBuild ? outbound with { Rules = RulesOfBuild(spec), Latest = null }
        : outbound with { Rules = outbound.Latest?.Invoke() ?? outbound.Rules };

    OutboundRules RulesOfBuild(ProcessSpec spec) => BuildRules.WithPrivate(spec.PrivateOrigins, spec.PreviewOf);

    SandboxedProcess Launch(PreparedSandbox sandbox, ArchiveCache cache)
    {
        lock (_gate)
        {
            // Those that are in the list are stopped when an archive is discarded.
            if (sandbox.RunsFrom.Any(cache.IsDamaged))
                throw TreeCheck.Refuse();
            var broker = RunningBroker();
            _processes.RemoveAll(process => process.Removed.IsCompleted);
            _processes.Add(new(broker, sandbox, OutboundOf(sandbox.Spec)));
            return _processes[^1];
        }
    }

    BrokerProcess RunningBroker()
    {
        lock (_gate)
        {
            if (_isDisposed)
                throw new Refusal(Refusal.Unavailable, "the node is stopping");
            return _broker is null or { Ended.IsCompleted: true } ? _broker = new(settings) : _broker;
        }
    }
}
