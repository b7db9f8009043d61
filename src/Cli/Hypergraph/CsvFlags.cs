using QuilActors.Protocols.Hypergraph.Models;

namespace QuilActors.Cli.Hypergraph;

/// <summary>The options that state how CSV files are written.</summary>
sealed class CsvFlags
{
    readonly Option<string?> _separator = new("--separator")
    { Description = "CSV: a character, or tab, comma, semicolon, pipe, space or none", HelpName = "character" };

    readonly Option<string?> _header = new("--header")
    { Description = "CSV: the line that names the columns, or 'none'", HelpName = "line" };

    readonly Option<string?> _style = Choice<HeaderStyle>("--header-style", "CSV: what a colon in the header means");
    readonly Option<string?> _quotes = Choice<CsvQuoting>("--quotes", "CSV: how cells are quoted or escaped");
    readonly Option<string?> _mark = Choice<DecimalMark>("--decimal", "CSV: the decimal mark of numbers");
    readonly Option<string?> _dates = Choice<DateOrder>("--dates", "CSV: the order of day, month and year");

    readonly Option<string[]> _nulls = new("--null")
    { Description = "CSV: a text that stands for a missing value; repeatable", HelpName = "text" };

    readonly Option<string[]> _types = new("--type")
    { Description = "CSV: the type of a column; repeatable", HelpName = "column=type" };

    public Option[] Options => [_separator, _header, _style, _quotes, _mark, _dates, _nulls, _types];

    public CsvOptions Read(ParseResult parsed) => new()
    {
        Separator = parsed.GetValue(_separator) is { } separator ? SeparatorOf(separator) : null,
        HeaderLine = parsed.GetValue(_header) is { } header ? LineOf(header) : null,
        Style = Chosen<HeaderStyle>(parsed, _style),
        Quoting = Chosen<CsvQuoting>(parsed, _quotes),
        Mark = Chosen<DecimalMark>(parsed, _mark),
        Dates = Chosen<DateOrder>(parsed, _dates),
        Nulls = parsed.GetValue(_nulls) is { Length: > 0 } nulls ? nulls : null,
        Types = [.. (parsed.GetValue(_types) ?? []).Select(TypeOf)],
    };

    static Option<string?> Choice<T>(string name, string description) where T : struct, Enum
    {
        var option = new Option<string?>(name) { Description = description };
        option.AcceptOnlyFromAmong([.. Enum.GetNames<T>().Select(static word => word.ToLowerInvariant())]);
        return option;
    }

    static T? Chosen<T>(ParseResult parsed, Option<string?> option) where T : struct, Enum
        => parsed.GetValue(option) is { } word ? Enum.Parse<T>(word, ignoreCase: true) : null;

    static char SeparatorOf(string text)
    {
        foreach (var (name, separator) in CsvOptions.Separators)
        {
            if (name.Equals(text, StringComparison.OrdinalIgnoreCase))
                return separator;
        }
        return text == @"\t" ? '\t'
            : text is [not ('"' or '\r' or '\n') and var one] ? one
            : throw Invalid($"--separator '{text}' is not one character other than a quote",
                "for example: --separator ';' or --separator tab");
    }

    static long LineOf(string text) => text.Equals("none", StringComparison.OrdinalIgnoreCase) ? CsvOptions.NoHeader
        : long.TryParse(text, CultureInfo.InvariantCulture, out var line) && line > 0 ? line
        : throw Invalid($"--header '{text}' is not a line number", "count lines from 1, or use --header none");

    static (string Column, string Type) TypeOf(string pair)
        => pair.LastIndexOf('=') is > 0 and var at && pair[(at + 1)..].Trim() is var type
            && CellKind.Declared(type) is not null
            ? (pair[..at].Trim(), type)
            : throw Invalid($"--type '{pair}' is not COLUMN=TYPE",
                "the types are string, integer, decimal, boolean, date and datetime, as in --type zip=string");

    static CliException Invalid(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);
}
