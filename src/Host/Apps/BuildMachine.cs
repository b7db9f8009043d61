using System.Diagnostics.Metrics;
using QuilActors.Gateways.Builds;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Host.Apps;

/// <inheritdoc cref="IBuildMachine"/>
/// <param name="spareBytes">The disk space that new data may take.</param>
sealed class BuildMachine(
    BuildSettings settings, Lazy<IProcessSandbox> sandbox, BuildCaches caches, Func<long> spareBytes,
    Func<long> spareMemory) : IBuildMachine
{
    /// <summary>Builds leave this much memory free on the machine, and in the cgroup of all apps.</summary>
    const long NodeReserveBytes = 256 << 20, AppsReserveBytes = 64 << 20;

    const long DiskBytesMin = 256 << 20, StartBytesMin = 32 << 20;
    const string LowMemory = "it has too little free memory; stop an app, or add some";

    /// <summary>Apps have a lower score, so the kernel prefers to end a build when memory runs out.</summary>
    const string Lowest = "/usr/bin/choom -n 1000 -- /usr/bin/nice -n 19 /usr/bin/ionice -tn 7";

    static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(100);

    public TimeSpan TimeMax => settings.Time;

    public long SpareMemory => spareMemory();

    public bool HasCaches => caches.Names() is not [];

    public static void RegisterMetric(Meter meter, Func<long> cacheBytes) => meter.CreateObservableGauge(
        "quil_app_build_cache_bytes",
        IEnumerable<Measurement<long>> () => cacheBytes() is > 0 and var bytes ? [new(bytes)] : [],
        description: "The size of the caches of builds on this node, if it has any.");

    /// <param name="cgroup">That of all apps; null for none.</param>
    public static long SpareMemoryIn(string? cgroup, string ofContainer = "/sys/fs/cgroup") => Math.Min(
        Math.Min(MachineMemory.Available(), Cgroup.FreeBytesOf(ofContainer)) - NodeReserveBytes,
        Cgroup.FreeBytesOf(cgroup) - AppsReserveBytes);

    public async Task<BuildProblem?> FindProblemAsync(CancellationToken cancel)
        => !settings.IsEnabled ? new("it has quil.builds.enabled = off", IsLasting: true)
            : await FindSandboxProblemAsync(cancel) is { } problem ? new(problem, IsLasting: true)
            : SpareMemory < BuildSettings.MemoryBytesMin ? new(LowMemory)
            : spareBytes() < DiskBytesMin ? new("its disk is nearly full; free space there")
            : Programs.Find("git", Programs.SearchPath).Any() ? null
            : new("it has no git; run `apt install git` there", IsLasting: true, IsOnlyForGit: true);

    public async Task<ISandboxedProcess> StartAsync(ProcessSpec spec, CancellationToken cancel)
    {
        var spare = SpareMemory;
        if ((await FindSandboxProblemAsync(cancel) ?? (spare < StartBytesMin ? LowMemory : null)) is { } problem)
            throw new Refusal(Refusal.Unavailable, $"this member cannot run Git or a build: {problem}");
        return await sandbox.Value.StartAsync(spec with
        {
            Command = [.. Lowest.Split(' '), .. spec.Command],
            PrivateOrigins = spec.PrivateOrigins is { } named ? [.. named, $"{settings.Mirror}"] : null,
            IsBuild = true,
            IsStrict = true,
            IsBackground = true,
            Limits = spec.Limits with { MemoryBytes = Math.Min(spec.Limits.MemoryBytes, spare) },
        }, cancel);
    }

    public async Task<ProcessExit> WatchAsync(ISandboxedProcess process, CancellationToken cancel)
    {
        while (SpareMemory >= 0)
        {
            if (await Task.WhenAny(process.Exited, Task.Delay(WatchInterval, cancel)) == process.Exited)
                return await process.Exited;
            cancel.ThrowIfCancellationRequested();
        }
        process.Kill();
        await process.Exited;
        return new(ExitCause.MemoryLimit, 1, "was ended, because the member ran low on memory");
    }

    public async Task<ProcessSpec> PrepareAsync(string cache, IEnumerable<string> arguments, CancellationToken cancel)
    {
        var buildah = new BuildahSetup(
            settings.Buildah, (await sandbox.Value.SupportAsync(cancel)).ContainerProblem, settings.Mirror);
        var quil = Path.Join(AppContext.BaseDirectory, "quil");
        string[] command = ChildProcess.Command() is [var dotnet, _, ..] ? [dotnet, $"{quil}.dll"] : [quil];
        return new([], [.. command, .. arguments])
        {
            AllowsNesting = buildah.Program is not null,
            DataFolder = caches.Open(cache),
            Outbound = ["*"],
            Limits = new(Math.Clamp(SpareMemory, StartBytesMin, settings.MemoryBytes), settings.DiskBytes),
            ProgramFiles =
            [
                .. ChildProcess.ProgramFiles().Union([command[0], buildah.Program ?? command[0]])
                    .Where(static path => !FileTree.Contains("/usr", path)),
            ],
            Files = buildah.Files(),
            Environment = new Dictionary<string, string>
            {
                ["HOME"] = ProcessSpec.DataPath,
                ["QUIL_BUILDER"] = "buildah",
                ["QUIL_REGISTRY_MIRROR"] = $"{settings.Mirror}",
                ["COMPOSER_ALLOW_SUPERUSER"] = "1",
                ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
                ["DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE"] = "true",
                ["DOTNET_NOLOGO"] = "1",
            },
        };
    }

    public async Task TrimCachesAsync(Func<string[], Task<IReadOnlyList<string>>> findUnused)
    {
        var unused = caches.Names() is [_, ..] all ? await findUnused(all) : [];
        await Blocking.RunAsync(
            () => caches.Trim(spareBytes() < DiskBytesMin ? 0 : settings.CacheBytes, DateTime.UtcNow, unused));
    }

    async Task<string?> FindSandboxProblemAsync(CancellationToken cancel)
    {
        var support = await sandbox.Value.SupportAsync(cancel);
        return support.Problem ?? (support.IsIsolated ? null : "it needs the sandbox; remove quil.apps.sandbox = off");
    }
}
