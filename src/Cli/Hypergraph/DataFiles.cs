using System.Text;
using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Hypergraph;

/// <summary>Reads CSV, JSON and property graph files, and defines the options that map them to RDF.</summary>
sealed class DataFiles(CliContext context)
{
    const int SampleBytes = 64 << 10;
    const int NamesShown = 50;

    /// <summary>The columns of all files read so far.</summary>
    readonly HashSet<string> _columns = [];

    readonly Option<string?> _table = new("--as")
    { Description = "table name for CSV or JSON records; defaults to the file name", HelpName = "name" };

    readonly Option<string?> _key = new("--key")
    { Description = "columns that identify a record, or 'none'; defaults to id or _id", HelpName = "column,.." };

    readonly Option<string[]> _references = new("--ref")
    { Description = "treat a column as a foreign key into a table; repeatable", HelpName = "column=table" };

    public static IReadOnlyList<string> Syntaxes { get; } = ["csv", "json", "jsonl"];

    public Symbol[] Options => [_table, _key, _references];

    public static bool Has(string syntax) => syntax is "tsv" or "ndjson" || Syntaxes.Contains(syntax);

    /// <summary>Returns null for RDF files, including JSON-LD.</summary>
    public IEnumerable<DataRecord>? Read(
        ParseResult parsed, string file, string syntax, Stream bytes, BlankNodes blanks)
        => syntax switch
        {
            "csv" or "tsv" => Tables.Read(bytes, ShapeOf(parsed, file), blanks, doubt =>
            {
                if (!parsed.GetValue(context.Options.Quiet))
                    context.Complain($"{file}: {doubt}; if this is intended, use a typed header like name:string");
            }),
            "jsonl" or "ndjson" => new Documents(ShapeOf(parsed, file), blanks).ReadLines(bytes),
            "json" when !IsJsonLd(bytes) => new Documents(ShapeOf(parsed, file), blanks).Read(bytes),
            _ => null,
        };

    /// <summary>Checks that each --ref matched a column. Call it after the last file, since a reference may apply to
    /// only one.</summary>
    public void RequireReferences(ParseResult parsed)
    {
        string[] unknown = [.. References(parsed).Select(static one => one.Column)
            .Where(named => !_columns.Any(column => DataShape.IsSame(column, named)))];
        if (unknown.Length == 0)
            return;
        var shown = _columns.Take(NamesShown).Select(static name => GraphException.Excerpt(name));
        throw new CliException(ExitCode.Usage, "Usage",
            $"--ref names no column or field: '{string.Join("', '", unknown)}'",
            _columns.Count == 0 ? "--ref applies to CSV rows and JSON documents, and these files have none"
            : $"there are {string.Join(", ", shown)}"
                + (_columns.Count > NamesShown ? $" and {_columns.Count - NamesShown} more" : ""));
    }

    static bool IsJsonLd(Stream bytes)
    {
        var sample = new byte[SampleBytes];
        var read = bytes.ReadAtLeast(sample, SampleBytes, throwOnEndOfStream: false);
        bytes.Position = 0;
        // Dropping zero bytes makes the search work for UTF-16 too.
        var text = Encoding.Latin1.GetString(sample, 0, read).Replace("\0", "", StringComparison.Ordinal);
        return ((string[])["\"@context\"", "\"@graph\"", "\"@id\""])
            .Any(word => text.Contains(word, StringComparison.Ordinal));
    }

    DataShape ShapeOf(ParseResult parsed, string file)
    {
        var table = parsed.GetValue(_table) ?? (file == "-" ? "" : Path.GetFileNameWithoutExtension(file));
        if (string.IsNullOrWhiteSpace(table))
            throw new CliException(ExitCode.Usage, "Usage", "the records have no table name", "set one with --as");
        var references = References(parsed);
        return new DataShape(table)
        {
            Key = parsed.GetValue(_key)?.Trim() is not { } key ? null
                : key.Equals("none", StringComparison.OrdinalIgnoreCase) ? []
                : key.Split(',', StringSplitOptions.TrimEntries),
            References = references,
            Meet = references.Length == 0 ? null : column => _columns.Add(column),
        };
    }

    (string Column, string Table)[] References(ParseResult parsed)
        => [.. (parsed.GetValue(_references) ?? []).Select(static pair
            => pair.Split('=', 2, StringSplitOptions.TrimEntries) is [not "" and var column, not "" and var other]
                ? (column, other)
                : throw new CliException(ExitCode.Usage, "Usage", $"--ref '{pair}' is not COLUMN=TABLE",
                    "for example: --ref author=people"))];
}
