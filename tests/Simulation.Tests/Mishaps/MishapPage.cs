using System.Text.RegularExpressions;
using QuilActors.Cli.Tests.Reference;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>What the manual promises for one mishap of one role.</summary>
/// <param name="Nodes">How many it strikes: one, two or all.</param>
/// <param name="Stops">The parts that need not work before the remedy.</param>
/// <param name="Remedies">In order: what the health must say, and the command that it must name with it.</param>
sealed record Promise(
    string Mishap, string Nodes, string Outcome, string[] Stops, (string Cause, string Command)[] Remedies)
{
    public bool Applies => !Outcome.StartsWith("Does not apply: ", StringComparison.Ordinal);

    public bool MayStop(Part part) => Stops is ["all"] || Stops.Contains(part.Name);
}

/// <summary>Reads promises.md, whose tables are the expectations of the tests.</summary>
static partial class MishapPage
{
    /// <summary>The role whose table eng/databases/mishaps.py runs on real processes.</summary>
    public const string DrilledRole = "Files of a member";

    const string Page = "tests/Simulation.Tests/Mishaps/promises.md";

    public static IEnumerable<(string Name, string Role, string[] Formats)> Parts
        => Rows(Page, "Parts").Select(static row => (row[0], row[1], Quoted(row[2])));

    public static IEnumerable<string> StoredFormats => Rows("docs/reference/formats.md", "Stored formats")
        .SelectMany(static row => row[0].Split(", ")).Select(static format => format.Split(' ')[0].Trim('`'));

    /// <summary>Each kind of file, with the paths of the tests that its row links to.</summary>
    public static IEnumerable<(string Kind, string[] Tests)> WrongBits => Rows(Page, "A wrong bit").Select(static row
        => (row[0], TestLink.Matches(row[^1]).Select(static link => Checkout.PathOf(link.Value)).ToArray()));

    public static IEnumerable<Promise> Promises(string role)
        => from row in Rows(Page, role)
           from scope in row[1].Split(", ")
           let causes = Quoted(row[4])
           let commands = Quoted(row[5])
           select causes.Length == commands.Length && scope is "one" or "two" or "all"
               ? new Promise(row[0], scope, row[2], row[3].Split(", "), [.. causes.Zip(commands)])
               : throw new InvalidDataException($"{role}, {row[0]}: name the nodes, and one command for each cause");

    /// <summary>The cells of the first table after a heading, without its header.</summary>
    static IEnumerable<string[]> Rows(string page, string heading) => File.ReadLines(Checkout.PathOf(page))
        .SkipWhile(line => !line.EndsWith($"# {heading}", StringComparison.Ordinal))
        .SkipWhile(static line => !line.StartsWith('|')).TakeWhile(static line => line.StartsWith('|')).Skip(2)
        .Select(static line => line[1..^1].Split('|', StringSplitOptions.TrimEntries));

    static string[] Quoted(string cell) => [.. Code.Matches(cell).Select(static match => match.Groups[1].Value)];

    [GeneratedRegex("`([^`]+)`")]
    static partial Regex Code { get; }

    [GeneratedRegex(@"tests/[\w./]+\.cs")]
    static partial Regex TestLink { get; }
}
