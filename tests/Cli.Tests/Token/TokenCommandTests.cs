using System.Globalization;
using System.Text.Json;
using System.Xml.Linq;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Token;

namespace QuilActors.Cli.Tests.Token;

public sealed class TokenCommandTests : IDisposable
{
    const string Balances = """[{"peerId": "QmXLp7XM2o5wrj26ao37DkhtbxAE1zKC9g9Zsm383jua9m", "reward": "137558"}]""";

    readonly string _folder = Directory.CreateTempSubdirectory("quil-token-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Balances_from_before_the_chain_are_summed_up()
    {
        var file = Path.Combine(_folder, "balances.json");
        await File.WriteAllTextAsync(file, Balances);
        var (exit, output, _) = await RunAsync("import-genesis", file, "-o", "json");
        Assert.Equal(ExitCode.Ok, exit);
        using var total = JsonDocument.Parse(output);
        Assert.Equal(1, total.RootElement.GetProperty("peers").GetInt32());
        Assert.Equal("1100464000000000", total.RootElement.GetProperty("units").GetString());
        Assert.Contains("137558 QUIL", (await RunAsync("import-genesis", file)).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_balance_is_named_with_file_and_line()
    {
        var file = Path.Combine(_folder, "balances.json");
        await File.WriteAllTextAsync(
            file, Balances.Replace("137558", "many", StringComparison.Ordinal));
        var (exit, output, error) = await RunAsync("import-genesis", file);
        Assert.Equal(ExitCode.Usage, exit);
        Assert.Empty(output);
        Assert.StartsWith($"quil: {file}: line 1: reward must be a whole number", error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.NotFound, (await RunAsync("import-genesis", file + "x")).Exit);
    }

    [Fact]
    public async Task The_founders_of_a_fair_launch_get_a_hundredth_of_what_a_lone_miner_gets()
    {
        var (exit, output, _) = await RunAsync("tokenomics", "launch", "--holders", "0", "--cores", "1");
        Assert.Equal(ExitCode.Ok, exit);
        Assert.Matches(@"founders\s+1,614,643,200\s+0\s+0\s", output);
        Assert.Matches(@"fair\s+1,252\s+0\s+125,187\s", output);
    }

    [Theory]
    [InlineData("basis", 3)]
    [InlineData("score", 2)]
    public async Task A_projection_has_a_row_a_year_a_file_and_a_plot(string era, int panels)
    {
        var (csv, svg) = (Path.Combine(_folder, "supply.csv"), Path.Combine(_folder, "supply.svg"));
        var (exit, output, error) = await RunAsync(
            "tokenomics", "project", "--era", era, "--years", "3", "--csv", csv, "--svg", svg, "-o", "jsonl");
        Assert.Equal(ExitCode.Ok, exit);
        Assert.StartsWith("assumed: ", error, StringComparison.Ordinal);
        var rows = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(4, rows.Length);
        using var first = JsonDocument.Parse(rows[0]);
        Assert.Equal("2024-06-23", first.RootElement.GetProperty("date").GetString());
        Assert.Equal(340e6, first.RootElement.GetProperty("supply").GetDouble());
        Assert.Equal(5, (await File.ReadAllLinesAsync(csv)).Length);
        var plot = XDocument.Parse(await File.ReadAllTextAsync(svg));
        Assert.Equal(panels, plot.Root!.Elements().Count(element => element.Name.LocalName == "g"));
        Assert.DoesNotContain("NaN", plot.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.5", "12000000000")]
    [InlineData(" 0.000000000125 ", "1")]
    [InlineData("2000000000", "16000000000000000000")]
    [InlineData("1,5", null)]
    [InlineData("0.5000 QUIL", "4000000000")]
    [InlineData("QUIL", null)]
    [InlineData("-1", null)]
    [InlineData("0", null)]
    [InlineData("1e3", null)]
    [InlineData("0.0000000001", null)]
    [InlineData("99999999999999999999999999", null)]
    public void Amounts_are_exact_or_refused(string text, string? units)
    {
        if (units is null)
            Assert.Equal(ExitCode.Usage, Assert.Throws<CliException>(() => TokenCommand.Amount(text)).ExitCode);
        else
            Assert.Equal(UInt128.Parse(units, CultureInfo.InvariantCulture), TokenCommand.Amount(text));
    }

    static async Task<(int Exit, string Output, string Error)> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var exit = await CommandTree.RunAsync(new CliContext(output, error, _ => null), arguments);
        return (exit, output.ToString(), error.ToString());
    }
}
