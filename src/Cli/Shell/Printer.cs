using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Protocols.Wire;
using Spectre.Console;

namespace QuilActors.Cli.Shell;

/// <summary>Prints a command's result in the requested format. Tables are for people and may change; JSON fields are
/// stable.</summary>
sealed class Printer(CliContext context, OutputFormat format, bool colors)
{
    // The output is never embedded in HTML, so it needs no HTML escapes.
    static readonly JsonSerializerOptions Indented = new()
    { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string CompactJson(JsonNode? node) => node?.ToJsonString(Compact) ?? "null";

    public OutputFormat Format { get; } = format;

    public bool IsTable => Format is OutputFormat.Table or OutputFormat.Wide;

    /// <summary>Whether the output is adapted to a terminal. Pipes and <c>-o wide</c> get full values.</summary>
    public bool IsFitted => FitWidth is not null;

    int? FitWidth => Format == OutputFormat.Table ? context.TerminalWidth : null;

    /// <summary>Local time on a terminal, otherwise RFC 3339.</summary>
    public string Time(Instant time) => IsFitted ? Units.Time(time) : InstantConverter.ToText(time);

    /// <summary>A list: a table, or <c>{"items":[..]}</c>, or a line per item.</summary>
    public void List<T>(IReadOnlyList<T> items, JsonTypeInfo<T> type, params Column<T>[] columns)
    {
        var nodes = items.Select(i => JsonSerializer.SerializeToNode(i, type));
        switch (Format)
        {
            case OutputFormat.Jsonl:
                foreach (var node in nodes)
                    context.Print(CompactJson(node));
                break;
            case OutputFormat.Json or OutputFormat.Yaml:
                Document(new JsonObject { ["items"] = new JsonArray([.. nodes]) });
                break;
            default:
                Table(items, columns);
                break;
        }
    }

    /// <summary>One item of a stream, as it comes: a line of text or of JSON.</summary>
    /// <param name="below">Optional detail lines, printed in the table formats only.</param>
    public void Line<T>(T value, JsonTypeInfo<T> type, Func<T, string> text, Func<T, string?>? below = null)
    {
        context.Print(Format switch
        {
            OutputFormat.Table or OutputFormat.Wide
                => Plain.Line(text(value)) + (below?.Invoke(value) is { Length: > 0 } lines ? "\n" + lines : ""),
            OutputFormat.Yaml => "---\n" + Yaml.Of(JsonSerializer.SerializeToNode(value, type)),
            _ => CompactJson(JsonSerializer.SerializeToNode(value, type)),
        });
        context.Output.Flush();
    }

    /// <summary>Prints a finite but long list line by line; JSON and YAML collect it into one document.</summary>
    public async Task Stream<T>(
        IAsyncEnumerable<T> items, JsonTypeInfo<T> type, Func<T, string> text, Func<T, string?>? below = null)
    {
        var nodes = new JsonArray();
        await foreach (var item in items)
        {
            if (Format is OutputFormat.Json or OutputFormat.Yaml)
                nodes.Add(JsonSerializer.SerializeToNode(item, type));
            else
                Line(item, type, text, below);
        }
        if (Format is OutputFormat.Json or OutputFormat.Yaml)
            Document(new JsonObject { ["items"] = nodes });
    }

    /// <summary>Prints one record as name-value lines, or as a document.</summary>
    public void One<T>(T value, JsonTypeInfo<T> type, params (string Name, string Value)[] lines)
    {
        if (IsTable)
            Fields(lines);
        else
            Document(JsonSerializer.SerializeToNode(value, type));
    }

    /// <summary>Prints aligned name-value lines; long values wrap on a terminal.</summary>
    public void Fields(IReadOnlyList<(string Name, string Value)> lines)
    {
        var nameWidth = lines.Select(line => line.Name.Length).DefaultIfEmpty().Max();
        foreach (var (name, value) in lines)
        {
            var (label, text) = (name.PadRight(nameWidth + 2), Plain.Line(value));
            context.Print(
                FitWidth is { } width ? string.Join('\n', TerminalText.Labelled(label, text, width)) : label + text);
        }
    }

    public void Document(JsonNode? node)
        => context.Print(Format switch
        {
            OutputFormat.Yaml => Yaml.Of(node),
            OutputFormat.Jsonl => CompactJson(node),
            _ => node?.ToJsonString(Indented) ?? "null",
        });

    /// <summary>Rows for people; other formats have their own shape.</summary>
    public void Table<T>(IReadOnlyList<T> items, params Column<T>[] columns)
    {
        var shown = columns.Where(c => !c.WideOnly || Format == OutputFormat.Wide).ToList();
        var console = CliContext.TerminalOn(context.Output, colors);
        // Keeps Spectre.Console from wrapping: scripts expect one line for each row.
        console.Profile.Width = 4_096;
        if (FitWidth is { } width)
        {
            foreach (var (index, line) in TableLayout.Lines(items, shown, width).Index())
            {
                if (index == 0)
                    console.MarkupLine($"[bold]{Markup.Escape(Plain.Line(line))}[/]");
                else
                    context.Print(line);
            }
            return;
        }
        var table = new Spectre.Console.Table().NoBorder();
        foreach (var column in shown)
        {
            table.AddColumn(new TableColumn(new Markup($"[bold]{Markup.Escape(column.Title)}[/]"))
            { Alignment = column.Right ? Justify.Right : Justify.Left, NoWrap = true });
        }
        foreach (var item in items)
            table.AddRow([.. shown.Select(column => new Text(Plain.Line(column.Value(item))))]);
        console.Write(table);
    }
}
