using System.Text.Json.Nodes;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Hypergraph;

/// <summary>A query result, buffered in a temporary file so that a partial result is never printed.</summary>
sealed class BufferedQueryResult(CliContext context) : IAsyncDisposable
{
    const int ColumnCharsMax = 80;

    readonly FileStream _bytes = RdfFiles.Scratch();

    public StreamWriter Text => field ??= new StreamWriter(_bytes);

    /// <param name="body">Null for a GET.</param>
    public async Task FetchAsync(ParseResult parsed, AdminRoute route, HttpContent? body, CancellationToken cancel)
    {
        using var admin = context.Admin(parsed);
        try
        {
            await admin.ExchangeAsync(route, body, _bytes, cancel);
        }
        catch (IOException e) when (!FullDisk.Is(e))
        {
            throw new CliException(ExitCode.Unavailable, "Broken", "the response was interrupted", "see `quil status`");
        }
    }

    /// <summary>Prints the result verbatim, but neutralises control characters on a terminal.</summary>
    public void Copy()
    {
        using var text = SavedText.Open(Rewound());
        if (ReferenceEquals(context.Output, Console.Out) && !Console.IsOutputRedirected)
        {
            while (text.ReadLine() is { } line)
                context.Print(line);
            return;
        }
        var buffer = new char[1 << 16];
        while (text.Read(buffer) is > 0 and var count)
            context.Output.Write(buffer, 0, count);
    }

    /// <summary>Prints a JSON, JSON-LD or Turtle result in the format that <c>-o</c> selects.</summary>
    public void Show(Printer print)
    {
        if (Rewound().ReadByte() is not ('{' or '['))
        {
            Copy();
            return;
        }
        var all = JsonNode.Parse(Rewound())!;
        var rows = (all as JsonObject)?["results"]?["bindings"]?.AsArray();
        if (!print.IsTable)
        {
            JsonNode?[] parts = print.Format == OutputFormat.Jsonl && rows is not null ? [.. rows] : [all];
            foreach (var part in parts)
                print.Document(part);
        }
        else if (rows is null)
        {
            context.Print($"{all["boolean"]}");
        }
        else
        {
            string[] names = [.. all["head"]!["vars"]!.AsArray().Select(static name => $"{name}")];
            if (print.IsFitted)
                print.Table([.. rows], [.. names.Select(ColumnOf)]);
            else
                Table(names, rows);
        }
    }

    public void ShowPlan(Printer print)
    {
        var plan = SavedText.Read(Rewound()).TrimEnd();
        if (print.IsTable) context.Print(plan);
        else print.Document(new JsonObject { ["plan"] = plan });
    }

    public ValueTask DisposeAsync() => _bytes.DisposeAsync();

    static Column<JsonNode?> ColumnOf(string name) => new($"?{name}", row => Cell(row![name]));

    static string Cell(JsonNode? term) => Plain.Line($"{term?["type"]}" switch
    {
        "uri" => TermText.Prefixed(Term.Iri($"{term!["value"]}")),
        "bnode" => $"_:{term!["value"]}",
        _ => $"{term?["value"]}" + (term?["xml:lang"] is { } language ? $" @{language}" : ""),
    });

    // The usual table layout suits dozens of rows; a result may have a million rows and very long cells.
    void Table(string[] columns, JsonArray rows)
    {
        var lines = rows.Select(row => Array.ConvertAll(columns, name => Cell(row![name])))
            .Prepend(Array.ConvertAll(columns, static name => "?" + name)).ToList();
        int[] widths = [.. columns.Select((_, at) => Math.Min(ColumnCharsMax, lines.Max(cells => cells[at].Length)))];
        foreach (var cells in lines)
            context.Print(string.Join("  ", cells.Select((cell, at) => cell.PadRight(widths[at]))).TrimEnd());
    }

    public FileStream Rewound()
    {
        Text.Flush();
        _bytes.Position = 0;
        return _bytes;
    }
}
