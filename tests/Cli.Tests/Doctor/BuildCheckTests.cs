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

    static async Task<Finding> CheckAsync(BuildSettings? settings)
        => (await MachineChecks.ProcessesAsync(settings, default)).Single(one => one.Check == "builds");
}
