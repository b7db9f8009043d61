using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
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

    /// <summary>Blanks of a column beside its widest cell.</summary>
    const int Gap = 1;

    public static string CompactJson(JsonNode? node) => node?.ToJsonString(Compact) ?? "null";

    public OutputFormat Format { get; } = format;

    public bool IsTable => Format is OutputFormat.Table or OutputFormat.Wide;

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
        if (!IsTable)
        {
            Document(JsonSerializer.SerializeToNode(value, type));
            return;
        }
        var width = lines.Length == 0 ? 0 : lines.Max(l => l.Name.Length);
        foreach (var (name, text) in lines)
            context.Print($"{name.PadRight(width)}  {Plain.Line(text)}");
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
        var table = new Spectre.Console.Table().NoBorder();
        foreach (var column in shown)
        {
            table.AddColumn(new TableColumn(new Markup($"[bold]{Markup.Escape(column.Title)}[/]"))
            { Alignment = column.Right ? Justify.Right : Justify.Left, NoWrap = true });
        }
        var console = CliContext.TerminalOn(context.Output, colors);
        var isTerminal = !Console.IsOutputRedirected && context.Output == Console.Out;
        foreach (var row in Rows(items, shown, isTerminal ? console.Profile.Width : int.MaxValue))
            table.AddRow([.. row.Select(cell => new Text(cell))]);
        // A row that is too long all the same is one line to be copied, not words in pieces.
        console.Profile.Width = 4_096;
        console.Write(table);
    }

    /// <summary>The cells of a table, in their short forms where the whole ones need more than the terminal has.
    /// </summary>
    public static string[][] Rows<T>(IReadOnlyList<T> items, IReadOnlyList<Column<T>> columns, int width)
    {
        string[][] rows = [.. items.Select(item => columns.Select(c => Plain.Line(c.Value(item))).ToArray())];
        var needed = columns.Select((c, i) => rows.Select(row => row[i].Length).Append(c.Title.Length).Max() + Gap);
        return needed.Sum() <= width
            ? rows
            : [.. items.Select(item => columns.Select(c => Plain.Line((c.Short ?? c.Value)(item))).ToArray())];
    }
}

/// <summary>A column of a table.</summary>
/// <param name="Short">For a narrow terminal; null for the value itself.</param>
sealed record Column<T>(
    string Title, Func<T, string> Value, bool Right = false, bool WideOnly = false, Func<T, string>? Short = null);
