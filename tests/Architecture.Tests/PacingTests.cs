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

    /// <summary>The simulated verifier has a queue, and limits nothing.</summary>
    [Fact]
    public void Every_rate_limit_is_a_TokenBucket()
        => Findings.None(LinesLike(OwnBucket).Where(line => !line.Contains("/SimVdf.cs", StringComparison.Ordinal)));

    [Theory]
    [InlineData("_bytes = Math.Min(burst, _bytes + (rate * (now - _updated).TotalSeconds));")]
    [InlineData("var left = Math.Max(0, _unpaid - ((now - _drainedAt).TotalSeconds * rate));")]
    [InlineData("_emptyAt = (_emptyAt > now ? _emptyAt : now) + cost;")]
    public void Each_way_of_refilling_is_found(string line) => Assert.Matches(OwnBucket, line);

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

    [GeneratedRegex("""
        Math\.M(in|ax)\(\w+,\ \w+\ [-+]\ .*\(now\ -\ \w+\)\.TotalSeconds | \((?<x>\w+)\ >\ now\ \?\ \k<x>\ :\ now\)\ \+
        """, RegexOptions.IgnorePatternWhitespace)]
    static partial Regex OwnBucket { get; }
}
