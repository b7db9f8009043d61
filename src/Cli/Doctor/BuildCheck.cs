using System.Collections.Concurrent;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Doctor;

/// <summary>Builds a Dockerfile in the sandbox of a member's builds. Its image consists of this machine's shell, so it
/// needs no registry. A failure is only a warning, because a node works without builds.</summary>
static class BuildCheck
{
    const string Check = "builds";

    const string Script = """
        set -e
        mkdir -p context/files
        cp -L --parents /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') context/files
        chmod -R a+rX context/files
        printf 'FROM scratch\nCOPY files /\nUSER 65534\nRUN exit 0\n' >context/Dockerfile
        buildah build --quiet --layers context >/dev/null
        buildah --version
        """;

    static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(2);

    /// <param name="settings">Null for the defaults.</param>
    public static async Task<Finding> RunAsync(
        IProcessSandbox sandbox, string? idProblem, BuildSettings? settings, CancellationToken cancel)
    {
        if (settings is { IsEnabled: false })
            return Finding.Good(Check, "quil.builds.enabled switches them off");
        var buildah = new BuildahSetup(settings?.Buildah, idProblem, mirror: null);
        if (buildah.Problem is { } problem)
            return MachineChecks.Warning(Check, problem, "fix this, or push no Dockerfiles");
        // Like the caches of builds, this is on a disk, where /tmp may be in memory.
        var home = Path.Join(
            Directory.Exists("/var/tmp") ? "/var/tmp" : Path.GetTempPath(), $"quil-doctor-{Guid.NewGuid():N}");
        try
        {
            return await BuildAsync(sandbox, buildah, Directory.CreateDirectory(home).FullName, cancel);
        }
        catch (Exception e) when (e is Refusal or TimeoutException || FileTree.IsFileError(e))
        {
            return Failed(e.Message);
        }
        finally
        {
            FileTree.Delete(home);
        }
    }

    static async Task<Finding> BuildAsync(
        IProcessSandbox sandbox, BuildahSetup buildah, string home, CancellationToken cancel)
    {
        var lines = new ConcurrentQueue<string>();
        await using var process = await sandbox.StartAsync(new([], AppProcess.Shell(Script))
        {
            AllowsNesting = true,
            IsBuild = true,
            IsStrict = true,
            DataFolder = home,
            Files = buildah.Files(),
            ProgramFiles = FileTree.Contains("/usr", buildah.Program!) ? [] : [buildah.Program!],
            Environment = new Dictionary<string, string> { ["HOME"] = ProcessSpec.DataPath },
            OnOutput = lines.Enqueue,
        }, cancel);
        var exit = await process.Exited.WaitAsync(TimeMax, cancel);
        return exit.IsSuccess
            ? Finding.Good(Check, $"{lines.LastOrDefault("buildah").Split(" (")[0]} has built a Dockerfile")
            : lines.Contains(BuildahSetup.Unmapped) ? MachineChecks.Warning(Check, BuildahSetup.Unmapped, "")
            : Failed(lines.IsEmpty ? $"it {exit.Message}" : string.Join(" / ", lines.TakeLast(3)));
    }

    static Finding Failed(string cause) => Finding.Warning(Check, $"a Dockerfile with one RUN fails: {cause}",
        "install your system's own Buildah or name another in quil.builds.buildah; "
        + "with quil.builds.enabled = off, the other members build");
}
