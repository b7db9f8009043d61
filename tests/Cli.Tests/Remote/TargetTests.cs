using QuilActors.Cli.Shard;
using QuilActors.Cli.Shell;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Remote;

/// <summary>Where commands and their credentials go, from a home of three stopped nodes.</summary>
public sealed class TargetTests : IDisposable
{
    readonly DevnetLayout _layout = new(Directory.CreateTempSubdirectory("quil-test-").FullName, 3, 8600);
    readonly Dictionary<string, string?> _variables = [];
    readonly StringWriter _said = new();

    public TargetTests()
    {
        DevnetSetup.Prepare(_layout);
        _variables["QUIL_HOME"] = _layout.Home;
    }

    CliContext Context => new(_said, _said, _variables.GetValueOrDefault);

    public void Dispose()
    {
        _said.Dispose();
        Directory.Delete(_layout.Home, recursive: true);
    }

    [Theory]
    [InlineData("stop")]
    [InlineData("lab kill n1")]
    [InlineData("env")]
    [InlineData("doctor")]
    [InlineData("init")]
    [InlineData("shard replace n3")]
    [InlineData("node config show")]
    [InlineData("encryption status")]
    [InlineData("backup restore none")]
    public Task A_local_command_refuses_an_endpoint(string command)
        => ExpectAsync(ExitCode.Usage, "without --endpoint", $"{command} --endpoint {_layout.Home}/other.sock");

    [Fact]
    public Task Naming_one_node_does_not_stop_all() => ExpectAsync(ExitCode.Usage, "lab kill n2", "stop --node n2");

    [Fact]
    public async Task The_only_node_of_a_home_is_the_default()
    {
        Directory.Delete(_layout.Nodes[0].Folder, recursive: true);
        await ExpectAsync(ExitCode.Unavailable, _layout.Nodes[0].AdminSocket, "account keys");
        Directory.Delete(_layout.Nodes[2].Folder, recursive: true);
        await ExpectAsync(ExitCode.Unavailable, _layout.Nodes[1].AdminSocket, "account keys");
        await ExpectAsync(ExitCode.Ok, _layout.Nodes[1].GatewayUrl, "env");
    }

    [Fact]
    public async Task A_node_that_is_down_in_a_running_network_is_named_with_its_restart()
    {
        await ExpectAsync(ExitCode.Unavailable, "start one with `quil up`", "status");
        await File.WriteAllTextAsync(_layout.ControlSocket, "");
        await ExpectAsync(ExitCode.Unavailable, "`quil lab restart n2`", "status --node n2");
        await ExpectAsync(ExitCode.Unavailable, "start one with `quil up`", "status --node n9");
    }

    [Fact]
    public async Task New_words_need_no_member()
    {
        ContextFile.Read(_layout.Home).With(new("prod", "https://n1.test", "t", "all", null, null)).Write(_layout.Home);
        await ExpectAsync(ExitCode.Ok, "become the owner's", "account phrase --new");
        await ExpectAsync(ExitCode.Usage, "never sends", "account phrase");
    }

    [Fact]
    public void Plain_HTTP_beyond_loopback_needs_consent()
    {
        CreateClient("http://n1.test");
        Assert.Contains("not encrypted", $"{_said}");
        _variables["QUIL_TOKEN"] = "token";
        Assert.Contains("unencrypted", Assert.Throws<CliException>(() => CreateClient("HTTP://n1.test")).Message);
        CreateClient("http://[::1]");
        _variables[CliContext.AllowHttpVariable] = "1";
        CreateClient("http://n1.test");
    }

    [Fact]
    public void A_token_counts_without_what_a_file_puts_around_it()
    {
        Assert.Equal("quil_1", CliContext.TokenIn(_variables["QUIL_TOKEN"] = "\ufeffquil_1\r\n", ""));
        CreateClient("https://n1.test");
        _variables["QUIL_TOKEN"] = "two\nlines";
        Assert.Contains("QUIL_TOKEN", Assert.Throws<CliException>(() => CreateClient("https://n1.test")).Message);
    }

    [Fact]
    public void A_replacement_ends_by_deleting_the_new_key_from_the_survivor() => Assert.EndsWith(
        $"rm -r {_layout.Nodes[2].Folder}",
        new ReplaceVerb(Context, CommandTree.Build(Context).Parse(""), _layout, _layout.Nodes[2]).StartSteps([]).Last(),
        StringComparison.Ordinal);

    /// <summary>It sends nothing.</summary>
    void CreateClient(string endpoint)
    {
        var context = Context;
        context.Admin(CommandTree.Build(context).Parse(["status", "--endpoint", endpoint])).Dispose();
    }

    async Task ExpectAsync(int exit, string text, string command)
    {
        _said.GetStringBuilder().Clear();
        Assert.True(await CommandTree.RunAsync(Context, command.Split(' ')) == exit, $"{_said}");
        Assert.Contains(text, $"{_said}");
    }
}
