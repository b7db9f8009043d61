using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Sim;

public sealed class SimReplayTests
{
    static Task<(int Exit, string Output)> Replay(params string[] arguments) => Sim(["replay", .. arguments]);

    static async Task<(int Exit, string Output)> Sim(params string[] arguments)
    {
        using var output = new StringWriter();
        var context = new CliContext(output, TextWriter.Null, static _ => null);
        var exit = await CommandTree.RunAsync(
            context, ["sim", .. arguments, "--nodes", "3", "--for", "2m", "--seed", "5"]);
        return (exit, output.ToString());
    }

    [Theory]
    [InlineData("--until", "2000", "stopped at event 2000, ")]
    [InlineData("--break-on", "actor=n2/user/*,type=HeadChanged", ", before n2/user/")]
    [InlineData("--break-on", "type=QuilActors.Actors.Contracts.HeadChanged", ": HeadChanged {")]
    [InlineData("--break-on", "type=QuilActors.Actors.Topics.RouterActor+Flush,actor=/user/topics/router",
        "/user/topics/router: ")]
    [InlineData("--break-on", "type=RouterActor+Flush", "/user/topics/router: ")]
    public async Task A_run_ends_at_the_first_place_that_fits(string option, string value, string end)
    {
        var (exit, output) = await Replay(option, value);
        Assert.Equal(ExitCode.Ok, exit);
        var lines = output.TrimEnd().Split('\n');
        Assert.Equal(41, lines.Length);
        Assert.Contains(end, lines[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--until", "1000000000")]
    [InlineData("--break-on", "type=HeadChangd")]
    public async Task A_run_without_such_a_place_says_so(string option, string value)
    {
        var (exit, output) = await Replay(option, value);
        Assert.Equal(ExitCode.NotFound, exit);
        Assert.StartsWith("seed 5: ok", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(", level 2\n", "--level", "2")]
    [InlineData(", level 3 with upgrade\n", "--level", "3", "--upgrade")]
    public async Task The_report_names_the_level(string end, params string[] options)
        => Assert.EndsWith(end, (await Replay(options)).Output, StringComparison.Ordinal);

    [Fact]
    public async Task Two_runs_of_a_seed_are_compared()
    {
        Assert.Equal((ExitCode.Ok, "seed 5: both runs are equal\n"), await Replay("--twice"));
        Assert.Equal(ExitCode.Usage, (await Replay("--twice", "--until", "5")).Exit);
    }

    [Fact]
    public async Task A_run_is_compared_with_a_trace_that_was_kept()
    {
        const int notDeterministic = 23;
        var file = Path.GetTempFileName();
        try
        {
            await Sim("run", "--trace", file);
            Assert.Equal((ExitCode.Ok, "seed 5: both runs are equal\n"), await Sim("replay", "--against", file));

            var lines = await File.ReadAllLinesAsync(file);
            var changed = Array.FindIndex(
                lines, 1_499, line => line.Contains("\"k\":\"msg\"", StringComparison.Ordinal));
            lines[changed] = lines[changed].Replace("\"type\":\"", "\"type\":\"Other", StringComparison.Ordinal);
            await File.WriteAllLinesAsync(file, lines);
            var (exit, output) = await Sim("replay", "--against", file);
            Assert.Equal(notDeterministic, exit);
            Assert.Matches($@"\n  both   {changed} .*\n  one    {changed + 1} .* (\S+)\n"
                + $@"  other  {changed + 1} .* Other\1\n$", output);

            await File.WriteAllTextAsync(file, "{}");
            Assert.Equal(ExitCode.Usage, (await Sim("replay", "--against", file)).Exit);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
