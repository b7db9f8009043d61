using QuilActors.Cli.Doctor;
using QuilActors.Cli.Tests.Os;
using QuilActors.Host.Settings;
using QuilActors.Sandbox;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Doctor;

[Trait("speed", "slow")]
public sealed class BuildCheckTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => FileTree.Delete(_folder);

    [ClientFact("type buildah bwrap && [ $(id -u) = 0 ]")]
    public async Task A_Dockerfile_is_built_with_the_Buildah_of_the_settings()
    {
        await Tool.RunAsync(
            "sh", "-ec", $"cd {_folder}; printf '#!/bin/sh\\necho no mount >&2; exit 1' >old; chmod 755 old");
        var broken = new BuildSettings(true, 0, 0, 0, default, [], $"{_folder}/old", null);

        Assert.Equal(Health.Ok, (await CheckAsync(null)).Health);
        Assert.EndsWith("fails: no mount", (await CheckAsync(broken)).Found);
        Assert.Contains("apt install buildah", (await CheckAsync(broken with { Buildah = "/absent" })).Fix);
    }

    [ClientFact("type buildah bwrap && [ $(id -u) = 0 ]")]
    public async Task A_bubblewrap_whose_children_lack_capabilities_is_named()
    {
        await Tool.RunAsync("sh", "-ec", $"""
            cd {_folder}; chmod 755 .; mkdir -m 755 bin
            echo '#!/bin/sh' >bin/bwrap
            echo 'shift 2; exec '$(command -v bwrap)' --args 3 --cap-drop ALL "$@"' >>bin/bwrap
            chmod 755 bin/bwrap
            """);
        await using var sandbox = new ProcessSandbox(
            new($"{_folder}/processes") { SearchPath = $"{_folder}/bin:{Programs.SearchPath}" });

        Assert.Contains("bwrap-userns-restrict", (await BuildCheck.RunAsync(sandbox, null, null, default)).Fix);
    }

    static async Task<Finding> CheckAsync(BuildSettings? settings)
        => (await MachineChecks.ProcessesAsync(settings, default)).Single(one => one.Check == "builds");
}
