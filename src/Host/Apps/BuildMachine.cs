using QuilActors.Gateways.Builds;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Host.Apps;

/// <inheritdoc cref="IBuildMachine"/>
/// <param name="spareBytes">The disk space that new data may take.</param>
sealed class BuildMachine(BuildSettings settings, IProcessSandbox sandbox, BuildCaches caches, Func<long> spareBytes)
    : IBuildMachine
{
    /// <summary>A build leaves this much memory free for the node.</summary>
    const long ReserveBytes = 256 << 20;

    const long DiskBytesMin = 256 << 20;

    public bool IsEnabled => settings.IsEnabled && sandbox is not NoSandbox;

    public TimeSpan TimeMax => settings.Time;

    public long FreeMemory => MachineMemory.Available();

    public async Task<string?> FindProblemAsync(CancellationToken cancel)
    {
        const long Needed = BuildSettings.MemoryBytesMin + ReserveBytes;
        return !settings.IsEnabled ? "it has quil.builds.enabled = off" : await sandbox.SupportAsync(cancel) switch
        {
            { Problem: { } problem } => problem,
            { IsIsolated: false } => "a build needs the sandbox; remove quil.apps.sandbox = off",
            _ when FreeMemory < Needed => $"a build needs {Needed >> 20} MiB of free memory; stop an app, or add some",
            _ => spareBytes() < DiskBytesMin ? "its disk is nearly full; free space there" : null,
        };
    }

    public async Task<ProcessSpec> PrepareAsync(string cache, IEnumerable<string> arguments, CancellationToken cancel)
    {
        var buildah = new BuildahSetup(
            settings.Buildah, (await sandbox.SupportAsync(cancel)).ContainerProblem, settings.Mirror);
        var quil = Path.Join(AppContext.BaseDirectory, "quil");
        string[] command = ChildProcess.Command() is [var dotnet, _, ..] ? [dotnet, $"{quil}.dll"] : [quil];
        // If the machine runs out of memory, the kernel ends the build first.
        var lowest = "/usr/bin/choom -n 1000 -- /usr/bin/nice -n 19 /usr/bin/ionice -tn 7".Split(' ');
        return new([], [.. lowest, .. command, .. arguments])
        {
            IsBuild = true,
            IsStrict = true,
            IsBackground = true,
            AllowsNesting = buildah.Program is not null,
            DataFolder = caches.Open(cache),
            Outbound = ["*"],
            Limits = new(
                Math.Clamp(FreeMemory - ReserveBytes, BuildSettings.MemoryBytesMin, settings.MemoryBytes),
                settings.DiskBytes),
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
            },
        };
    }

    public Task TrimCachesAsync() => Blocking.RunAsync(
        () => caches.Trim(spareBytes() < DiskBytesMin ? 0 : settings.CacheBytes, DateTime.UtcNow));
}
