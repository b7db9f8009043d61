using System.Text;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Hypergraph;

public sealed class DataFileTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_report_has_rows_separator_header_skipped_lines_key_and_types()
    {
        const string Csv = "id;height\n1;1,65\n;\n2;NA\n";
        Assert.Equal("""
            t.csv: 2 rows, separator semicolon, quotes double, header in line 1, skipped as empty: line 3, key id
            t.csv: columns id integer, height decimal (1 null)

            """, (await RunAsync("t.csv", Csv, "parse", "--null", "NA")).Error);
        Assert.Equal("", (await RunAsync("t.csv", Csv, "parse", "--quiet")).Error);
    }

    [Fact]
    public async Task A_file_from_a_German_Excel_is_read_as_stated()
    {
        const string Csv = "name;price;day\r\nZoë;1.234,50;01.02.2024\r\n";
        Assert.Contains("--encoding", (await RunAsync("t.csv", Csv, "parse")).Error, StringComparison.Ordinal);
        Assert.Equal((0, "n,p,d\r\nZoë,1234.50,2024-02-01\r\n", ""), await RunAsync("t.csv", Csv,
            "query", "SELECT ?n ?p ?d { ?r data:name ?n ; data:price ?p ; data:day ?d }", "--format", "csv",
            "--encoding", "windows-1252", "--decimal", "comma", "--dates", "dmy", "--data"));
    }

    [Fact]
    public async Task A_repetition_is_refused_without_the_option_that_keeps_it()
    {
        const string Json = """{"a":[2,1,2]}""";
        var (exit, _, error) = await RunAsync("t.json", Json, "parse");
        Assert.NotEqual(0, exit);
        Assert.Contains("--ordered 'a'", error, StringComparison.Ordinal);
        Assert.Equal((0, "v\r\n2\r\n1\r\n2\r\n", ""), await RunAsync("t.json", Json,
            "query", "SELECT ?v { ?r data:a [ data:_position ?at ; data:_value ?v ] } ORDER BY ?at",
            "--format", "csv", "--ordered", "a", "--data"));
    }

    [Theory]
    [InlineData("t.csv", "a\n1\n", "--type", "b=string", "--type names no column")]
    [InlineData("t.csv", "a\n1\n", "--role", "b=people", "--role names no column")]
    [InlineData("t.csv", ":ID\n1\n", "--key", "b", "--key names no column")]
    [InlineData("t.json", "{\"a\":[]}", "--ordered", "b", "--ordered names no field")]
    [InlineData("t.json", "{}", "--null", "NA", "--null applies to CSV")]
    [InlineData("t.csv", "a\n1\n", "--type", "a=money", "is not COLUMN=TYPE")]
    [InlineData("t.csv", "a\n1\n", "--header", "0", "is not a line number")]
    [InlineData("t.csv", "a\n1\n", "--separator", "ab", "is not one character")]
    [InlineData("t.csv", "a\n1\n", "--encoding", "morse", "is not a known encoding")]
    public async Task An_option_that_cannot_apply_is_an_error(
        string name, string text, string option, string value, string message)
    {
        var (exit, output, error) = await RunAsync(name, text, "parse", option, value);
        Assert.Equal((ExitCode.Usage, ""), (exit, output));
        Assert.Contains(message, error, StringComparison.Ordinal);
    }

    /// <summary>Saves the text as Latin-1, and passes the file as the last argument.</summary>
    async Task<(int Exit, string Output, string Error)> RunAsync(string name, string text, params string[] arguments)
    {
        var file = Path.Combine(_folder, name);
        File.WriteAllText(file, text, Encoding.Latin1);
        using StringWriter output = new(), error = new();
        var exit = await CommandTree.RunAsync(new CliContext(output, error, _ => null), ["hg", .. arguments, file]);
        return (exit, output.ToString(), error.ToString().Replace(file, name, StringComparison.Ordinal));
    }
}
