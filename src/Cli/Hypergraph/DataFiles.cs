using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Hypergraph;

/// <summary>Reads CSV, JSON and property graph files, and defines the options that map them to RDF.</summary>
sealed class DataFiles(CliContext context)
{
    const int SampleChars = 64 << 10;
    const int NamesShown = 50;

    /// <summary>The columns of all files read so far.</summary>
    readonly HashSet<string> _columns = [];

    readonly List<(string File, LoadReport Report)> _reports = [];
    readonly CsvFlags _csv = new();
    bool _hasCsv;

    readonly Option<string?> _table = new("--as")
    { Description = "table name for CSV or JSON records; defaults to the file name", HelpName = "name" };

    readonly Option<string?> _key = new("--key")
    { Description = "columns that identify a record, or 'none'; defaults to id or _id", HelpName = "column,.." };

    readonly Option<string[]> _references = new("--ref")
    { Description = "treat a column as a foreign key into a table; repeatable", HelpName = "column=table" };

    readonly Option<string[]> _roles = new("--role")
    { Description = "like --ref, and make each record a hyperedge with these members", HelpName = "column=table" };

    readonly Option<string[]> _ordered = new("--ordered")
    { Description = "JSON: keep order and repetitions in this array, or '*' for all; repeatable", HelpName = "field" };

    public static IReadOnlyList<string> Syntaxes { get; } = ["csv", "tsv", "json", "jsonl", "documents"];

    public Symbol[] Options => [_table, _key, _references, _roles, _ordered, .. _csv.Options];

    public static bool Has(string syntax) => syntax is "ndjson" || Syntaxes.Contains(syntax);

    /// <summary>Returns null for RDF files, including JSON-LD.</summary>
    public IEnumerable<DataRecord>? Read(
        ParseResult parsed, string file, string syntax, Stream bytes, BlankNodes blanks)
    {
        var report = new LoadReport(warning => Say(parsed, file, warning));
        if (!Has(syntax) || (syntax == "json" && IsJsonLd(bytes, report)))
            return null;
        _reports.Add((file, report));
        var shape = ShapeOf(parsed, file);
        if (syntax is "csv" or "tsv")
        {
            _hasCsv = true;
            return Tables.Read(bytes, shape, blanks, _csv.Read(parsed) with { PrefersTabs = syntax == "tsv" }, report);
        }
        var documents = new Documents(shape, blanks) { Report = report };
        return syntax is "jsonl" or "ndjson" ? documents.ReadLines(bytes) : documents.Read(bytes);
    }

    /// <summary>Checks that each option applied to something. Call it after the last file, since an option may apply to
    /// only one.</summary>
    public void RequireOptionsUsed(ParseResult parsed)
    {
        var reports = _reports.ConvertAll(static one => one.Report);
        if (!_hasCsv && Array.Find(_csv.Options, one => parsed.GetResult(one) is { Implicit: false }) is { } unused)
        {
            throw new CliException(ExitCode.Usage, "Usage", $"{unused.Name} applies to CSV, and no file is read as CSV",
                "leave it out, or add --syntax csv");
        }
        if (reports.TrueForAll(static report => report.IsPropertyGraph))
            RequireNames("--key", Key(parsed) ?? [], []);
        foreach (var option in (Option<string[]>[])[_references, _roles])
            RequireNames(option.Name, Pairs(parsed, option).Select(static one => one.Column), _columns);
        RequireNames("--type", _csv.Read(parsed).Types.Select(static one => one.Column),
            [.. reports.SelectMany(static report => report.Columns).Select(static column => column.Name)]);
        var ordered = reports.SelectMany(static report => report.Ordered).Append("*");
        if ((parsed.GetValue(_ordered) ?? []).Except(ordered).FirstOrDefault() is { } unknown)
        {
            throw new CliException(ExitCode.Usage, "Usage", $"--ordered names no field of a JSON document: '{unknown}'",
                "give the field's own name without a path, or '*' for all arrays");
        }
    }

    /// <summary>Tells on standard error how each file was read.</summary>
    public void Report(ParseResult parsed)
    {
        foreach (var (file, report) in _reports)
        {
            Say(parsed, file, string.Join(", ", report.Choices.Prepend(Units.Count(report.Count, report.Unit))));
            var columns = report.Columns.Select(static one => $"{GraphException.Excerpt(one.Name)} {one.Type}");
            if (report.Columns.Count > 0)
                Say(parsed, file, "columns " + string.Join(", ", columns));
        }
    }

    static void RequireNames(string flag, IEnumerable<string> named, HashSet<string> columns)
    {
        string[] unknown = [.. named.Where(name => !columns.Any(column => DataShape.IsSame(column, name)))];
        if (unknown.Length == 0)
            return;
        var shown = columns.Take(NamesShown).Select(static name => GraphException.Excerpt(name));
        throw new CliException(ExitCode.Usage, "Usage",
            $"{flag} names no column or field: '{string.Join("', '", unknown)}'",
            columns.Count == 0 ? $"these files have no rows or documents to which {flag} applies"
            : $"there are {string.Join(", ", shown)}"
                + (columns.Count > NamesShown ? $" and {columns.Count - NamesShown} more" : ""));
    }

    static bool IsJsonLd(Stream bytes, LoadReport report)
    {
        var text = TextFile.ReadStart(bytes, SampleChars);
        bytes.Position = 0;
        var keyword = ((string[])["\"@context\"", "\"@graph\"", "\"@id\""])
            .FirstOrDefault(word => text.Contains(word, StringComparison.Ordinal));
        if (keyword is not null)
        {
            report.Warn($"it has {keyword} and is read as JSON-LD, which omits fields that map to no IRI",
                "confirm with --syntax jsonld, or keep all fields with --syntax documents");
        }
        return keyword is not null;
    }

    void Say(ParseResult parsed, string file, string text) => context.Say(parsed, Plain.Line($"{file}: {text}"));

    DataShape ShapeOf(ParseResult parsed, string file)
    {
        var table = parsed.GetValue(_table) ?? (file == "-" ? "" : Path.GetFileNameWithoutExtension(file));
        if (string.IsNullOrWhiteSpace(table))
            throw new CliException(ExitCode.Usage, "Usage", "the records have no table name", "set one with --as");
        var roles = Pairs(parsed, _roles);
        (string Column, string Table)[] references = [.. roles, .. Pairs(parsed, _references)];
        return new DataShape(table)
        {
            Key = Key(parsed),
            Ordered = parsed.GetValue(_ordered) ?? [],
            References = references,
            Roles = Array.ConvertAll(roles, static one => one.Column),
            Meet = references.Length == 0 ? null : column => _columns.Add(column),
        };
    }

    string[]? Key(ParseResult parsed) => parsed.GetValue(_key)?.Trim() is not { } key ? null
        : key.Equals("none", StringComparison.OrdinalIgnoreCase) ? []
        : key.Split(',', StringSplitOptions.TrimEntries);

    static (string Column, string Table)[] Pairs(ParseResult parsed, Option<string[]> option)
        => [.. (parsed.GetValue(option) ?? []).Select(pair
            => pair.Split('=', 2, StringSplitOptions.TrimEntries) is [not "" and var column, not "" and var other]
                ? (column, other)
                : throw new CliException(ExitCode.Usage, "Usage", $"{option.Name} '{pair}' is not COLUMN=TABLE",
                    $"for example: {option.Name} author=people"))];
}
