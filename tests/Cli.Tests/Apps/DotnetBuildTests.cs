using QuilActors.Cli.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Builds with the real SDK, for a node that has only the current .NET.</summary>
[Trait("speed", "slow")]
public sealed class DotnetBuildTests : ProjectFolderTest
{
    static readonly ProcessSupport Node = new(null, MachineRuntimes.Platform,
        [new(InstalledRuntime.Dotnet, $"{Environment.Version}", [$"Microsoft.NETCore.App=={Environment.Version}"])]);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_project_runs_on_its_own_framework_and_brings_it_only_if_the_node_lacks_it(int releasesAgo)
    {
        var major = Environment.Version.Major - releasesAgo;
        Write("Program.cs|System.Console.Write(System.Environment.Version.Major);",
            """.config/dotnet-tools.json|{"version": 1, "isRoot": true, "tools": {}}""",
            $$$"""global.json|{ /* As `dotnet new` pins it. */ "sdk": {"version": "{{{major}}}.0.100"}}""",
            $"""
            Shop.csproj|<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup><OutputType>Exe</OutputType>
            <TargetFramework>net{major}.0</TargetFramework><NuGetAudit>false</NuGetAudit></PropertyGroup></Project>
            """);
        var (project, log) = (Load(), new List<string>());
        using var folder = new BuildFolder(project.Draft.Name);
        var target = new BuildTarget(Node.Platform, runtime => Task.FromResult(
            RuntimeMatch.Problem(project.Draft.Process with { Runtimes = [runtime] }, Node) is null));

        var built = await new ProcessBuilder(project, folder, log.Add) { Target = target }.BuildAsync(false, default);

        Assert.Contains("$ dotnet tool restore", log);
        Assert.Null(RuntimeMatch.Problem(built.Process, Node));
        Assert.Equal(releasesAgo > 0 ? Node.Platform : null, built.Process.Platform);
        Assert.Equal($"{major}",
            await Tool.RunAsync("sh", "-c", $"cd \"$0\" && {built.Process.Web}", folder.Copy.Root));
        Assert.DoesNotContain("rollForward", project.Source.Read("global.json"));
    }
}
