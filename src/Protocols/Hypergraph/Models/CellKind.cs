using System.Globalization;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>The inferred or declared type of a CSV column. Ambiguous values such as 007, 1,234 and 01/02/2024 stay
/// text.</summary>
/// <param name="Read">Null for a cell that is not of this kind.</param>
sealed partial record CellKind(string Name, Func<string, Term?> Read)
{
    static readonly CellKind Integer
        = new("integer", static cell => Whole().IsMatch(cell) ? Term.Literal(cell, Xsd.Integer) : null);

    static readonly CellKind Decimal = new("decimal", static cell => NumberOf(cell, '.'));
    static readonly CellKind CommaDecimal = new("decimal", static cell => NumberOf(cell, ','));

    static readonly CellKind Boolean
        = new("boolean", static cell => bool.TryParse(cell, out var value) ? Term.Of(value) : null);

    static readonly CellKind Date = new("date", static cell => DateOnly.TryParseExact(
        cell, "yyyy-MM-dd", CultureInfo.InvariantCulture, default, out _) ? Term.Literal(cell, Xsd.Date) : null);

    static readonly CellKind Time = new("datetime", static cell => Moment().Match(cell) is { Success: true } found
        && Date.Read(found.Groups[1].Value) is not null
        ? Term.Literal(found.Result(found.Groups[3].Success ? "$1T$2$3$4" : "$1T$2:00$4"), Xsd.DateTime)
        : null);

    public static CellKind Text { get; } = new("string", static cell => Term.Literal(cell));

    /// <summary>The types in the order in which they are tried. Decimal commas count only if the separator is not a
    /// comma.</summary>
    public static List<CellKind> All(char separator)
        => [Integer, Decimal, .. separator == ',' ? [] : (CellKind[])[CommaDecimal], Boolean, Date, Time, Text];

    /// <summary>Maps a type name of SQL, Neo4j or Neptune; null if it is unknown.</summary>
    public static string? NameOf(string word) => word.ToUpperInvariant() switch
    {
        "INTEGER" or "INT" or "LONG" or "SHORT" or "BYTE" => Integer.Name,
        "DECIMAL" or "FLOAT" or "DOUBLE" or "NUMBER" => Decimal.Name,
        "BOOLEAN" or "BOOL" => Boolean.Name,
        "DATE" => Date.Name,
        "DATETIME" or "LOCALDATETIME" or "TIMESTAMP" => Time.Name,
        "STRING" or "TEXT" or "CHAR" => Text.Name,
        _ => null,
    };

    /// <summary>Whether the cell is evidence for this type. A comma before three digits may be a thousands separator,
    /// and so may a point in a semicolon-separated file.</summary>
    public bool IsShownBy(string cell, char separator)
        => !(ReferenceEquals(this, CommaDecimal) || (ReferenceEquals(this, Decimal) && separator == ';'))
            || (cell.AsSpan().IndexOfAny(',', '.') is >= 0 and var sign && cell.Length - sign != 4);

    /// <summary>Parses a number from a cell or from JSON.</summary>
    public static Term? NumberOf(string text, char point)
    {
        if (point != '.' && text.Contains('.', StringComparison.Ordinal))
            return null;
        text = text.Replace(point, '.');
        return Whole().IsMatch(text) ? Term.Literal(text, Xsd.Integer)
            : Fraction().Match(text) is not { Success: true } found ? null
            : Term.Literal(text, found.Groups[1].Success ? Xsd.Double : Xsd.Decimal);
    }

    [GeneratedRegex(@"^-?(?:0|[1-9][0-9]*)\z")]
    private static partial Regex Whole();

    [GeneratedRegex(@"^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?([eE][-+]?[0-9]+)?\z")]
    private static partial Regex Fraction();

    [GeneratedRegex(@"^([0-9-]{10})[T ]((?:[01][0-9]|2[0-3]):[0-5][0-9])(:[0-5][0-9](?:\.[0-9]+)?)?"
        + @"(Z|[-+][01][0-9]:[0-5][0-9])?\z")]
    private static partial Regex Moment();
}
