using System.Text.RegularExpressions;

namespace QuilActors.Architecture.Tests;

/// <summary>Directory.Build.props states the version of .NET, and eng/framework.sh that of Node.js.</summary>
public sealed class PlatformTests
{
    static readonly string Dotnet = Assert.Single(VersionsIn("Directory.Build.props", @"Framework>net(\d+)\.0<"));
    static readonly string Node = Assert.Single(VersionsIn("eng/framework.sh", @"node_major=(\d+)"));

    [Theory]
    [InlineData("global.json", @"""version"": ""(\d+)")]
    [InlineData("Directory.Build.props", @"<AnalysisLevel>(\d+)")]
    [InlineData("Dockerfile", @"dotnet/\w+:(\d+)")]
    [InlineData("samples/SplitBrain/SplitBrain.csproj", @"net(\d+)\.0")]
    [InlineData("README.md", @"\.NET (\d+)")]
    [InlineData("CONTRIBUTING.md", @"\.NET (\d+)")]
    [InlineData("docs/start/install.md", @"\.NET (\d+)")]
    public void A_file_that_cannot_derive_the_version_of_dotnet_repeats_it(string path, string pattern)
        => Assert.Equal([Dotnet], VersionsIn(path, pattern));

    [Theory]
    [InlineData("Dockerfile", @"node:(\d+)")]
    [InlineData(".github/workflows/test.yml", @"node:(\d+)")]
    [InlineData(".github/workflows/release.yml", @"node-version: (\d+)")]
    [InlineData("src/Client/js/package.json", @"node"": "">?=?(\d+)")]
    [InlineData("src/Host/ui/package.json", @"node"": "">=(\d+)")]
    [InlineData("src/Sandbox/js/package.json", @"node"": ?"">=(\d+)")]
    [InlineData("eng/lint/package.json", @"node"": "">?=?(\d+)")]
    [InlineData("src/Cli/Apps/Builds/NodeToolchain.cs", @"DefaultRelease = (\d+)")]
    [InlineData("README.md", @"Node\.js (\d+)")]
    [InlineData("CONTRIBUTING.md", @"Node\.js (\d+)")]
    [InlineData("docs/start/install.md", @"Node\.js (\d+)")]
    public void A_file_that_cannot_derive_the_version_of_Node_js_repeats_it(string path, string pattern)
        => Assert.Equal([Node], VersionsIn(path, pattern));

    static string[] VersionsIn(string path, string pattern)
        => [.. Regex.Matches(Repository.Files.Single(file => file.Path == path).Text, pattern)
            .Select(match => match.Groups[1].Value).Distinct()];
}
