using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>The versions of a runtime that a project asks for, in the notation of npm, Python, Composer or Bundler.
/// </summary>
/// <param name="Origin">Where it is written, as in <c>.nvmrc</c>.</param>
sealed partial record VersionDemand(string Origin, string Range)
{
    /// <summary>Stands for the last minor version or patch of a release.</summary>
    public const int Newest = 999;

    const int CharsMax = 100;

    [GeneratedRegex(@"(?<operator>[<>=!~^]*)\s*v?(?<number>[0-9]{1,6}(\.[0-9]{1,6}){0,2})")]
    private static partial Regex Comparison();

    [GeneratedRegex(@"([0-9][\w.]*) +- +")]
    private static partial Regex Hyphen();

    [GeneratedRegex("#.*")]
    private static partial Regex Comment();

    /// <returns>Null if the text names no version.</returns>
    public static VersionDemand? Of(string origin, string? range)
        => range is { Length: <= CharsMax } && NumberIn(range) is not null ? new(origin, range.Trim()) : null;

    /// <summary>For a file that names one version, of which only the first parts matter.</summary>
    public static VersionDemand? Pinned(string origin, string? text, int parts)
        => NumberIn(WithoutComments(text ?? "")) is { } number ? new(origin, string.Join('.', number.Take(parts)))
            : null;

    public static string WithoutComments(string text) => Comment().Replace(text, "").Trim();

    /// <summary>The first version in a text; null for none.</summary>
    public static int[]? NumberIn(string text)
        => Comparison().Match(text) is { Success: true } match ? NumberOf(match) : null;

    /// <summary>The tag of the first release that satisfies a demand, or else of the release that it names.</summary>
    /// <param name="releases">In the order of preference, as in <c>3.13</c>.</param>
    public static string TagFor(VersionDemand? demand, params string[] releases) => demand is null ? releases[0]
        : Array.Find(releases, one => demand.Allows([.. NumberIn(one)!, Newest, Newest]))
            ?? string.Join('.', NumberIn(demand.Range)!.Take(NumberIn(releases[0])!.Length));

    public bool Allows(int[] version) => Hyphen().Replace(Range, ">=$1 <=")
        .Split('|', StringSplitOptions.RemoveEmptyEntries)
        .Any(part => Comparison().Matches(part)
            .All(one => Holds(version, one.Groups["operator"].Value, NumberOf(one))));

    static int[] NumberOf(Match match)
        => [.. match.Groups["number"].Value.Split('.').Select(one => int.Parse(one, CultureInfo.InvariantCulture))];

    static bool Holds(int[] version, string relation, int[] bound)
    {
        var order = Compare(bound.Length);
        return relation switch
        {
            ">=" => order >= 0,
            ">" => order > 0,
            "<=" => order <= 0,
            "<" => order < 0,
            "!=" => order != 0,
            "^" => order >= 0 && Compare(1) == 0,
            "~" => order >= 0 && Compare(2) == 0,
            "~=" or "~>" => order >= 0 && Compare(Math.Max(1, bound.Length - 1)) == 0,
            _ => order == 0,
        };

        int Compare(int parts) => version.Zip(bound.Take(parts), static (a, b) => a.CompareTo(b))
            .FirstOrDefault(static one => one != 0);
    }
}
