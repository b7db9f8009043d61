using System.Globalization;
using System.Text.RegularExpressions;

namespace QuilActors.Hocon;

/// <summary>Parses the numbers in settings, exact to 28 digits.</summary>
static partial class Numbers
{
    /// <summary>Whether the whole text is a number of the JSON grammar.</summary>
    public static bool IsJson(ReadOnlySpan<char> text) => Json().IsMatch(text);

    /// <summary>The length of the leading number; 0 if there is none or it is too long.</summary>
    public static int LengthOf(ReadOnlySpan<char> text)
    {
        var length = 0;
        foreach (var match in Beginning().EnumerateMatches(text))
            length = match.Length;
        return length <= HoconLimits.NumberCharsMax ? length : 0;
    }

    /// <summary>The number times a unit, rounded to the nearest whole, halves away from zero.</summary>
    /// <returns>False when the result does not fit into a signed 64-bit number.</returns>
    public static bool TryScale(ReadOnlySpan<char> number, decimal unit, out long nearest)
    {
        nearest = 0;
        try
        {
            nearest = decimal.ToInt64(decimal.Round(Parse(number) * unit, MidpointRounding.AwayFromZero));
            return true;
        }
        catch (OverflowException)
        {
            return false;
        }
    }

    /// <summary>Parses a number that must be an integer.</summary>
    public static bool TryWhole(ReadOnlySpan<char> number, out long whole)
        => TryScale(number, 1, out whole) && Parse(number) == whole;

    static decimal Parse(ReadOnlySpan<char> number)
        => decimal.Parse(number, NumberStyles.Float, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\A-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z")]
    private static partial Regex Json();

    [GeneratedRegex(@"\A[+-]?([0-9]+(\.[0-9]+)?|\.[0-9]+)([eE][+-]?[0-9]+)?")]
    private static partial Regex Beginning();
}
