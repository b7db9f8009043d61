using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Up;

public sealed class LostNodeTests : IDisposable
{
    readonly DevnetLayout _layout = new(Directory.CreateTempSubdirectory("quil-test-").FullName, 2, 20_000);

    public LostNodeTests()
    {
        DevnetSetup.Prepare(_layout);
        Directory.Delete(_layout.Nodes[1].Folder, recursive: true);
    }

    public void Dispose() => Directory.Delete(_layout.Home, recursive: true);

    [Fact]
    public void A_failed_node_is_reported_once_and_only_the_last_one_ends_the_network()
    {
        using var devnet = new Devnet(_layout, allowWrite: false);
        var lines = new List<string>();
        var failures = new NodeFailures(devnet, lines.Add);
        devnet.Nodes[1].TryStart();
        failures.Report(() => { });
        failures.Report(() => { });
        Assert.Single(lines, line => line.Contains("quil shard replace n2"));
        File.Delete(_layout.Nodes[0].KeyFile);
        devnet.Nodes[0].TryStart();
        Assert.Contains("the key of n1 is missing", Assert.Throws<CliException>(failures.RequireSurvivor).Message);
    }

    [Theory]
    [InlineData(ExitCode.Ok, "the key of n2 is missing", "init")]
    [InlineData(ExitCode.Conflict, "n1 has a key", "shard replace n1")]
    [InlineData(ExitCode.Unavailable, "no member answers", "shard replace n2")]
    [InlineData(ExitCode.NotFound, "no node n3", "shard replace n3")]
    [InlineData(ExitCode.Usage, "found no journal", "backup create HOME/backup")]
    [InlineData(ExitCode.NotFound, "there is no folder", "backup restore HOME/backup")]
    [InlineData(ExitCode.Integrity, "not a complete backup", "backup verify HOME")]
    public async Task These_commands_add_nothing_to_the_home(int exit, string message, string command)
    {
        var before = Directory.GetFileSystemEntries(_layout.Home).Order();
        using var error = new StringWriter();
        Assert.Equal(exit, await CommandTree.RunAsync(new CliContext(TextWriter.Null, error, _ => null),
            [.. command.Split(' ').Select(word => word.Replace("HOME", _layout.Home)), "--home", _layout.Home]));
        Assert.Contains(message, error.ToString());
        Assert.Equal(before, Directory.GetFileSystemEntries(_layout.Home).Order());
    }
}
