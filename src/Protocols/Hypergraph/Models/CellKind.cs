using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>The inferred or declared type of a CSV column. Ambiguous values such as 007, 1,234 and 01/02/2024 stay
/// text.</summary>
/// <param name="Read">Null for a cell that is not of this kind.</param>
/// <param name="IsMarkGuessed">Whether its decimal mark could be a thousands separator in this file.</param>
sealed record CellKind(string Name, Func<string, Term?> Read, bool IsMarkGuessed = false)
{
    /// <summary>How PostgreSQL and MySQL write a missing value.</summary>
    public const string SqlNull = @"\N";

    const string Integer = "integer", Decimal = "decimal", Boolean = "boolean", Date = "date", Time = "datetime";

    public static CellKind Text { get; } = new("string", static cell => Term.Literal(cell));

    public bool IsNumber => Name == Integer || Name == Decimal;

    /// <summary>The types in the order in which they are tried.</summary>
    /// <param name="declared">The name of the only type to try; null for all.</param>
    public static List<CellKind> Candidates(char separator, CsvOptions options, string? declared)
    {
        var decimals = Decimals(separator, options.Mark);
        List<CellKind> all =
        [
            new(Integer, cell => decimals[0].Read(cell) is { Datatype: Xsd.Integer } whole ? whole : null),
            .. decimals,
            new(Boolean, cell => BooleanOf(cell, isDeclared: declared is not null)),
            new(Date, cell => CellDates.Date(cell, options.Dates)),
            new(Time, cell => CellDates.Timestamp(cell, options.Dates)),
            Text,
        ];
        return all.FindAll(kind => declared is null || kind.Name == declared);
    }

    /// <summary>Maps a type name of SQL, Neo4j or Neptune, with or without <c>[]</c>; null if it is unknown.</summary>
    public static string? Declared(string type) => (IsList(type) ? type[..^2] : type).ToUpperInvariant() switch
    {
        "INTEGER" or "INT" or "LONG" or "SHORT" or "BYTE" => Integer,
        "DECIMAL" or "FLOAT" or "DOUBLE" or "NUMBER" => Decimal,
        "BOOLEAN" or "BOOL" => Boolean,
        "DATE" => Date,
        "DATETIME" or "LOCALDATETIME" or "TIMESTAMP" => Time,
        "STRING" or "TEXT" or "CHAR" => Text.Name,
        _ => null,
    };

    public static bool IsList(string type) => type.EndsWith("[]", StringComparison.Ordinal);

    /// <summary>One name for all numbers and one for all dates; null for other cells.</summary>
    public static string? FamilyOf(string cell)
        => !IsAlsoWord(cell) && (CellNumbers.Read(cell, '.') ?? CellNumbers.Read(cell, ',')) is not null ? Decimal
            : CellDates.Timestamp(cell, null) is not null ? Time
            : null;

    /// <summary>Whether R, pandas, a spreadsheet or a database writes this for a missing value.</summary>
    public static bool IsMissingMarker(string cell) => cell is "NA" or "N/A" or "n/a" or "#N/A" or "<NA>" or "NULL"
        or "null" or "NaN" or "nan" or "NaT" or "None" or SqlNull;

    /// <summary>Whether a column with no other value than this is as likely to be text.</summary>
    public static bool IsAlsoWord(string cell) => cell is "t" or "f" || CellNumbers.IsInfinite(cell);

    static CellKind[] Decimals(char separator, DecimalMark? mark)
    {
        if (mark is not null)
            return [new(Decimal, cell => CellNumbers.ReadGrouped(cell, mark == DecimalMark.Comma ? ',' : '.'))];
        var point = new CellKind(Decimal, static cell => CellNumbers.Read(cell, '.'), IsMarkGuessed: separator == ';');
        var comma = new CellKind(Decimal, static cell => CellNumbers.Read(cell, ','), IsMarkGuessed: true);
        return separator == ',' ? [point] : [point, comma];
    }

    static Term? BooleanOf(string cell, bool isDeclared) => (isDeclared ? cell.ToLowerInvariant() : cell) switch
    {
        "t" => Term.True,
        "f" => Term.False,
        "1" or "y" or "yes" when isDeclared => Term.True,
        "0" or "n" or "no" when isDeclared => Term.False,
        _ => bool.TryParse(cell, out var value) ? Term.Of(value) : null,
    };
}
