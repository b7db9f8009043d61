using System.Text.RegularExpressions;

namespace QuilActors.Architecture.Tests;

/// <summary>Growing pauses and rate limits each have one formula.</summary>
public sealed partial class PacingTests
{
    [Fact]
    public void Every_growing_pause_is_an_ExponentialBackoff() => Findings.None(LinesLike(OwnBackoff));

    [Theory]
    [InlineData("var delay = First * Math.Pow(2, failures);")]
    [InlineData("var pause = First * (1 << attempt);")]
    [InlineData("var backoff = FirstMs << Math.Min(earlier, 16);")]
    [InlineData("_pause = Math.Min(2 * _pause, Max);")]
    [InlineData("link.Retry = link.Retry * 2;")]
    [InlineData("timeout *= 2;")]
    public void Each_way_of_growing_a_pause_is_found(string line) => Assert.Matches(OwnBackoff, line);

    static IEnumerable<string> LinesLike(Regex formula)
        => from file in Repository.CSharp
           where file.Path.Split('/') is ["src", ..]
           from line in file.Lines
           where formula.IsMatch(line.Line)
           select $"{file.Path}:{line.Number} {line.Line.Trim()}";

    [GeneratedRegex("""
        ^(?!.*const\ )(?=.*(?i:pause|retr[yi]|backoff|delay|timeout|interval|patience))
        .*(Math\.Pow\(\d | <<\ (Math\.|[a-z_]) | \*=\ 2 | \b(?<x>[\w.]+)\ =\ .*(\b2\ \*\ \k<x>|\k<x>\ \*\ 2)\b)
        """, RegexOptions.IgnorePatternWhitespace)]
    static partial Regex OwnBackoff { get; }
}
