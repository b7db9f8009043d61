namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>How a file writes cells that contain separators, quotes or line breaks.</summary>
enum CsvQuoting
{
    /// <summary>RFC 4180: in quotes, with inner quotes doubled.</summary>
    Double,

    /// <summary>In quotes, with a backslash before inner quotes and backslashes.</summary>
    Backslash,

    /// <summary>The text format of PostgreSQL's COPY: no quotes, and escapes such as <c>\t</c>.</summary>
    Postgres,
    None,
}

/// <summary>What a colon in a header introduces: nothing, a type, or also a role in a property graph.</summary>
enum HeaderStyle
{
    Plain,
    Typed,
    Graph,
}

enum DecimalMark
{
    Point,
    Comma,
}

/// <summary>The order of day, month and year.</summary>
enum DateOrder
{
    Dmy,
    Mdy,
    Ymd,
}

/// <summary>What the user states about a CSV file. Whatever is null is detected.</summary>
sealed record CsvOptions
{
    /// <summary>The separator of a file with one column.</summary>
    public const char NoSeparator = '\n';

    public const long NoHeader = 0;

    /// <summary>The words for separators, in options and messages.</summary>
    public static IReadOnlyList<(string Name, char Separator)> Separators { get; } =
        [("tab", '\t'), ("comma", ','), ("semicolon", ';'), ("pipe", '|'), ("space", ' '), ("none", NoSeparator)];

    public char? Separator { get; init; }

    /// <summary>Whether the file is named as TSV.</summary>
    public bool PrefersTabs { get; init; }

    public long? HeaderLine { get; init; }

    public HeaderStyle? Style { get; init; }

    public CsvQuoting? Quoting { get; init; }

    public DecimalMark? Mark { get; init; }

    public DateOrder? Dates { get; init; }

    /// <summary>The texts that stand for a missing value in any column.</summary>
    public IReadOnlyList<string>? Nulls { get; init; }

    /// <summary>Each type is one for which <see cref="CellKind.Declared"/> has a result.</summary>
    public IReadOnlyList<(string Column, string Type)> Types { get; init; } = [];

    public static string NameOf(char separator)
        => Separators.FirstOrDefault(one => one.Separator == separator).Name ?? $"'{separator}'";
}
