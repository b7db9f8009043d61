using System.Text.Json;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests;

public sealed class CommandTests
{
    static async Task<(int Exit, string Output, string Error)> Run(string home, params string[] arguments)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var context = new CliContext(output, error, name => name == "QUIL_HOME" ? home : null);
        var exit = await CommandTree.RunAsync(context, arguments);
        return (exit, output.ToString(), error.ToString());
    }

    static string EmptyHome() => Path.Combine(Path.GetTempPath(), "quil-no-home-" + Guid.NewGuid().ToString("N"));

    [Theory]
    [InlineData("status")]
    [InlineData("node", "peers")]
    [InlineData("frame", "head")]
    [InlineData("earn", "now")]
    [InlineData("actor", "tree")]
    [InlineData("shard", "ls")]
    [InlineData("shard", "show", "0")]
    [InlineData("shard", "move", "--to", "b")]
    [InlineData("fs", "ls")]
    [InlineData("hg", "ls")]
    [InlineData("deadletters")]
    [InlineData("deadletters", "--follow")]
    [InlineData("actor", "ls")]
    [InlineData("actor", "top")]
    [InlineData("actor", "show", "/user")]
    [InlineData("actor", "state", "/user")]
    [InlineData("actor", "stop", "/user/net")]
    [InlineData("actor", "tell", "/user/net", "x")]
    [InlineData("log", "peek")]
    [InlineData("log", "tail")]
    [InlineData("events")]
    [InlineData("node", "score", "--explain")]
    [InlineData("mesh", "ls")]
    [InlineData("mesh", "graph", "--dot")]
    [InlineData("mesh", "watch")]
    public async Task Without_a_node_every_verb_exits_6_with_cause_and_mend(params string[] verb)
    {
        var home = EmptyHome();
        var (exit, output, error) = await Run(home, verb);
        Assert.Equal(ExitCode.Unavailable, exit);
        Assert.Empty(output);
        Assert.Equal($"quil: no node at {home}/n1/quil.sock\n"
            + "hint: start one with `quil up`, or name another with --node, --endpoint or the --home that `quil up` "
            + "shows\n", error);
    }

    [Theory]
    [InlineData("dashboard")]
    [InlineData("env")]
    [InlineData("stop")]
    public async Task The_folder_of_another_network_can_be_named(string verb)
    {
        var home = EmptyHome();
        var (exit, _, error) = await Run(EmptyHome(), verb, "--home", home);
        Assert.Equal(ExitCode.Unavailable, exit);
        Assert.Contains(home, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("quil.p2p.peers-max = 64", 0, "the settings are valid\n")]
    [InlineData("quil { gateway.listen = \"localhost:1\", blossomsub.history-bytes-max = 64 mb }", 0,
        "the settings are valid\n")]
    [InlineData("", 0, "the settings are valid\nnothing is set: the defaults apply\n")]
    [InlineData("mine { a = 1 }", 0, "not read: 'mine' in FILE:1:1; settings belong under quil\n")]
    [InlineData("p2p { peers-max = 64 }", 2, "FILE:1:1  p2p  is not read: it belongs under quil: quil.p2p\n")]
    [InlineData("QUIL { P2P { Peers-Max = 64 } }", 2, "FILE:1:1  QUIL  is not read; did you mean \"quil\"?\n")]
    [InlineData("quil.P2P.Peers-Max = 64", 2, "did you mean \"p2p\"?\n")]
    [InlineData("quil.blossomsub.gossip-factor = 0,25", 2, "FILE:1:37: the end of the text where")]
    [InlineData("quil.blossomsub.heartbeat-interval = 1", 2, "needs a unit: ns, us, ms, s, m, h, d")]
    public async Task Validate_says_what_was_not_read(string text, int exit, string message)
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, text);
        var (code, _, error) = await Run(EmptyHome(), "node", "config", "validate", "--config", file);
        File.Delete(file);
        Assert.Equal(exit, code);
        Assert.Contains(message.Replace("FILE", file, StringComparison.Ordinal), error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_home_that_no_shell_has_read_is_the_users()
    {
        var (_, _, error) = await Run("~/none", "status");
        var user = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        Assert.StartsWith($"quil: no node at {user}/none/n1/quil.sock\n", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_address_without_its_scheme_is_shown_with_one()
    {
        var (exit, _, error) = await Run(EmptyHome(), "status", "--endpoint", "127.0.0.1:8601");
        Assert.Equal(ExitCode.Unavailable, exit);
        Assert.Matches("^quil: there is no socket .*/127.0.0.1:8601\nhint: .* http://127.0.0.1:8601\n$", error);
    }

    [Fact]
    public async Task Errors_are_json_where_json_is_asked_for()
    {
        var (exit, _, error) = await Run(EmptyHome(), "status", "-o", "json");
        Assert.Equal(ExitCode.Unavailable, exit);
        using var document = JsonDocument.Parse(error);
        Assert.Equal("NoNode", document.RootElement.GetProperty("error").GetProperty("code").GetString());
    }

    [Theory]
    [InlineData("frobnicate")]
    [InlineData("status", "-o", "pdf")]
    [InlineData("frame", "get", "minus-one")]
    [InlineData("up", "--nodes", "0")]
    [InlineData("up", "--nodes", "8")]
    [InlineData("up", "--for", "soon")]
    public async Task Wrong_use_exits_2_and_points_to_help(params string[] arguments)
    {
        var (exit, _, error) = await Run(EmptyHome(), arguments);
        Assert.Equal(ExitCode.Usage, exit);
        Assert.Matches("hint: quil.* --help\n$", error);
    }

    [Theory]
    [InlineData("--at", "-1", "number from 0 upwards", "journal", "replay", "x")]
    [InlineData("--nodes", "8", "number from 1 to 7", "up")]
    [InlineData("--every", "0", "duration from 0.1s to 1m", "actor", "top")]
    [InlineData("--timeout", "0", "duration from 0.001s to 1d", "status")]
    [InlineData("--jobs", "0", "number from 1 to 64", "sim", "campaign")]
    public async Task A_number_out_of_bounds_is_shown_with_them(
        string option, string value, string bounds, params string[] verb)
    {
        var (_, _, error) = await Run(EmptyHome(), [.. verb, option, value]);
        Assert.Equal($"quil: {option} '{value}' is not a {bounds}\n"
            + $"hint: quil {string.Join(' ', verb.Take(2))} --help\n", error);
    }

    [Theory]
    [InlineData("--nodes takes a whole number up to 2147483647, such as 3, not 'x'", "sim", "run", "--nodes", "x")]
    [InlineData("--seed takes a whole number from 0 upwards, such as 3, not '-1'", "sim", "run", "--seed", "-1")]
    [InlineData("--until takes a whole number, such as 3, not 'end'", "sim", "replay", "trace", "--until", "end")]
    [InlineData("--only takes a whole number up to 2147483647, such as 3, not 'x'", "vdf", "prove", "--only", "x")]
    [InlineData("<number> takes a whole number from 0 upwards, such as 3, not 'last'", "frame", "get", "last")]
    public async Task A_value_that_does_not_fit_is_shown_with_what_would(string message, params string[] arguments)
    {
        var (exit, _, error) = await Run(EmptyHome(), arguments);
        Assert.Equal(ExitCode.Usage, exit);
        Assert.StartsWith($"quil: {message}\nhint: ", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run", "--config", "FILE")]
    [InlineData("node", "config", "validate", "--config", "FILE")]
    [InlineData("sim", "run", "FILE")]
    [InlineData("journal", "ls", "--file", "FILE")]
    [InlineData("fs", "cp", "FILE", "fs://docs/x")]
    public async Task A_file_that_is_not_there_is_named_in_full_with_a_mend(params string[] verb)
    {
        var file = Path.GetRelativePath(Environment.CurrentDirectory, EmptyHome());
        var (exit, _, error) = await Run(EmptyHome(), [.. verb.Select(word => word == "FILE" ? file : word)]);
        Assert.Equal(ExitCode.NotFound, exit);
        Assert.StartsWith($"quil: there is no file {Path.GetFullPath(file)}\nhint: ", error, StringComparison.Ordinal);
        var folder = Path.GetTempPath();
        (_, _, error) = await Run(EmptyHome(), [.. verb.Select(word => word == "FILE" ? folder : word)]);
        Assert.StartsWith($"quil: {folder} is a folder, not a file\nhint: ", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a verb is missing: ls, graph, watch", "mesh")]
    [InlineData("there is no verb 'lss', only ls, graph, watch; did you mean `quil mesh ls`?", "mesh", "lss")]
    [InlineData("there is no command 'deploy'; did you mean `quil app deploy`?", "deploy", ".")]
    [InlineData("there is no command 'delpoy'; did you mean `quil app deploy`?", "help", "delpoy")]
    [InlineData("there is no command 'stauts'; did you mean `quil status`?", "stauts")]
    [InlineData("there is no command 'MQTT'; did you mean `quil ipc`?", "MQTT")]
    [InlineData("there is no command 'bnch'; did you mean `quil bench`?", "bnch")]
    [InlineData("there is no command 'xyzzy'", "xyzzy")]
    [InlineData("--timeout 'x' is not a duration like 30s, 15m, 2h or 4d", "audit", "--timeout", "x")]
    [InlineData("'bench' needs the source code: run `./quil bench` in a checkout", "bench", "s3")]
    [InlineData("there is no option --explian; did you mean `--explain`?", "node", "score", "--explian")]
    [InlineData("Argument 'tcsh' not recognized. Must be one of: 'bash' 'zsh' 'fish'", "completion", "tcsh")]
    public async Task A_mistyped_word_is_named_with_what_there_is(string message, params string[] arguments)
    {
        var (exit, _, error) = await Run(EmptyHome(), arguments);
        Assert.Equal(ExitCode.Usage, exit);
        Assert.StartsWith($"quil: {message}\nhint: ", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_name_may_begin_with_dashes_behind_a_lone_one()
        => Assert.Equal(ExitCode.Unavailable, (await Run(EmptyHome(), "node", "score", "--", "--explian")).Exit);

    [Fact]
    public async Task Help_fits_on_a_screen()
    {
        var (exit, output, _) = await Run(EmptyHome(), "--help");
        Assert.Equal(ExitCode.Ok, exit);
        Assert.InRange(output.Split('\n').Length, 10, 46);
        Assert.All(["app", "login", "backup", "access", "upgrade"], name => Assert.Matches($"\n  {name} ", output));
    }

    [Theory]
    [InlineData("help", "--help")]
    [InlineData("help app deploy", "app deploy --help")]
    [InlineData("app help deploy", "app deploy --help")]
    [InlineData("--node n2 help stop", "stop --help")]
    public async Task Help_is_also_a_command(string typed, string same)
        => Assert.Equal(await Run(EmptyHome(), same.Split(' ')), await Run(EmptyHome(), typed.Split(' ')));

    [Fact]
    public async Task A_bucket_may_be_named_help()
        => Assert.Equal(ExitCode.Unavailable, (await Run(EmptyHome(), "fs", "mb", "help")).Exit);

    [Theory]
    [InlineData("--nodes", "-5", "must be 1..100000\nhint: fix the scenario or the option")]
    [InlineData("--for", "abc", "")]
    [InlineData("--crypto", "none", "")]
    [InlineData("--level", "0", "must be 1..")]
    public async Task An_override_that_a_scenario_cannot_take_is_named_by_its_option(
        string option, string value, string what)
    {
        var (exit, _, error) = await Run(EmptyHome(), "sim", "run", option, value);
        Assert.Equal(ExitCode.Usage, exit);
        Assert.StartsWith($"quil: {option} {value} {what}", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Copying_between_two_local_files_is_wrong_use()
    {
        var (exit, _, error) = await Run(EmptyHome(), "fs", "cp", "a", "b");
        Assert.Equal(ExitCode.Usage, exit);
        Assert.Contains("hint: write for example: quil fs cp", error, StringComparison.Ordinal);
    }
}
