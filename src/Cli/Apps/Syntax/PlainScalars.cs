using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Docker Compose reads a scalar without quotes as a typed value, and prints that as Go does. So <c>022</c>
/// becomes 18, <c>1.10</c> becomes 1.1 and <c>True</c> becomes true, while <c>yes</c> and <c>22:22</c> stay.</summary>
static partial class PlainScalars
{
    static readonly string[] TimeFormats =
        ["yyyy-M-d", "yyyy-M-d H:m:s.FFFFFFF", "yyyy-M-d'T'H:m:s.FFFFFFF'Z'", "yyyy-M-d'T'H:m:s.FFFFFFFzzz"];

    public static YamlScalar Resolve(SourceLine at, string text)
        => text is "" or "~" or "null" or "Null" or "NULL" ? new(at, null)
            : Typed(text) is { } printed ? new(at, printed) { Spelling = text } : new(at, text);

    [GeneratedRegex("^[-+]?(0[xX](?<16>[0-9a-fA-F]+)|0[bB](?<2>[01]+)|0[oO]?(?<8>[0-7]+)|(?<10>0|[1-9][0-9]*))$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex IntegerSyntax();

    [GeneratedRegex(@"^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$")]
    private static partial Regex FloatSyntax();

    static string? Typed(string text) => text switch
    {
        "true" or "True" or "TRUE" => "true",
        "false" or "False" or "FALSE" => "false",
        [(>= '0' and <= '9') or '+' or '-' or '.', ..] when text.Replace("_", "", StringComparison.Ordinal) is var bare
            => Integer(bare) ?? Float(bare) ?? Time(text),
        _ => null,
    };

    static string? Integer(string text)
    {
        if (IntegerSyntax().Match(text) is not { Success: true } match)
            return null;
        var radix = Array.Find([2, 8, 10, 16], radix => match.Groups[radix].Success);
        try
        {
            var size = Convert.ToUInt64(match.Groups[radix].Value, radix);
            return text[0] == '-' && size > 0 ? $"-{size}" : $"{size}";
        }
        catch (OverflowException)
        {
            return null;
        }
    }

    static string? Time(string text)
    {
        var culture = CultureInfo.InvariantCulture;
        if (!DateTimeOffset.TryParseExact(text, TimeFormats, culture, DateTimeStyles.AssumeUniversal, out var time))
            return null;
        var offset = time.ToString("zzz", culture).Replace(":", "", StringComparison.Ordinal);
        var zone = time.Offset == TimeSpan.Zero ? "UTC" : offset;
        return $"{time.ToString("yyyy-MM-dd HH:mm:ss.FFFFFFF", culture)} {offset} {zone}";
    }

    /// <summary>The shortest digits that identify the number, with an exponent if it is very small or large.</summary>
    static string? Float(string text)
    {
        var culture = CultureInfo.InvariantCulture;
        if (!FloatSyntax().IsMatch(text) || double.Parse(text, culture) is var number && double.IsInfinity(number))
            return null;
        var shortest = number.ToString(culture);
        if (Math.Abs(number) is 0 or (>= 1e-4 and < 1e6))
            return shortest;
        var digits = string.Concat(shortest.Split('E')[0].Where(char.IsAsciiDigit)).Trim('0').Length;
        var parts = number.ToString($"e{digits - 1}", culture).Split('e');
        return $"{parts[0]}e{int.Parse(parts[1], culture).ToString("+00;-00", culture)}";
    }
}
