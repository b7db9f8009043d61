using System.Globalization;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>Reads numbers in cells and in JSON. Codes such as 007 and +4930123 are not numbers.</summary>
static partial class CellNumbers
{
    /// <param name="point">The decimal mark.</param>
    public static Term? Read(string text, char point)
    {
        if (IsInfinite(text))
            return Term.Literal(text[0] == '-' ? "-INF" : "INF", Xsd.Double);
        if (point != '.' && text.Contains('.', StringComparison.Ordinal))
            return null;
        text = text.Replace(point, '.');
        if (text is ['.', ..] or ['-', '.', ..])
            text = text.Insert(text[0] == '-' ? 1 : 0, "0");
        return !Number().IsMatch(text) ? null
            : Term.Literal(text, text.AsSpan().ContainsAny('e', 'E') ? Xsd.Double
                : text.Contains('.', StringComparison.Ordinal) ? Xsd.Decimal : Xsd.Integer);
    }

    /// <summary>Also accepts thousands separators, which requires that the decimal mark is known.</summary>
    public static Term? ReadGrouped(string text, char point)
        => Read(Grouped().Match(text).Groups[1].Value is [var mark] group && mark != point
            ? text.Replace(group, "", StringComparison.Ordinal) : text, point);

    public static bool IsInfinite(string text)
        => text is "inf" or "-inf" or "Inf" or "-Inf" or "Infinity" or "-Infinity";

    /// <summary>Whether a number's only mark may be a thousands separator.</summary>
    public static bool MayBeGrouped(string number) => Grouped().IsMatch(number);

    /// <summary>A number as a record key. pandas may write 7 as 7.0, and R writes 100000 as 1e+05. Without the
    /// plus sign, a key such as 1E5 may be a code, and is kept.</summary>
    public static string KeyOf(string number)
    {
        if (Scientific().IsMatch(number)
            && decimal.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            && decimal.IsInteger(value))
            return value.ToString("0", CultureInfo.InvariantCulture);
        return number.TrimEnd('0') is [.. var whole, '.'] ? whole : number;
    }

    [GeneratedRegex(@"^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][-+]?[0-9]+)?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"^-?[1-9][0-9]{0,2}([.,' \u00A0\u202F\u2019])[0-9]{3}(?:\1[0-9]{3})*(?:(?!\1)[.,][0-9]+)?\z")]
    private static partial Regex Grouped();

    [GeneratedRegex(@"^-?[1-9](?:\.[0-9]{1,20})?[eE]\+[0-9]{1,2}\z")]
    private static partial Regex Scientific();
}
