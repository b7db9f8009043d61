using System.Text.Json;
using System.Text.Json.Nodes;

namespace QuilActors.Cli.Apps;

/// <summary>Prints rows: aligned on a terminal, separated by tabs in a pipe, or as objects. Only JSON and YAML keep the
/// whole result in memory.</summary>
sealed class SqlPrinter(CliContext context, Printer print)
{
    const int TableRowsMax = 1_000;

    readonly List<string[]> _table = [];
    JsonArray _items = [];
    IReadOnlyList<string> _columns = [];

    /// <summary>A single column needs no alignment, and a terminal shows its line breaks.</summary>
    bool IsAligned => print.IsFitted && _columns.Count > 1;

    public void Add(SqlEvent line)
    {
        if (line.Row is null || _table.Count == TableRowsMax)
            PrintTable();
        _columns = line.Columns ?? _columns;
        if (line.Columns is not null && print.IsTable && !IsAligned)
            PrintLine(_columns);
        if (line.Row is not { } row)
            return;
        if (IsAligned)
            _table.Add([.. row.Select(TextOf)]);
        else if (print.IsTable)
            PrintLine(row.Select(TextOf));
        else if (print.Format == OutputFormat.Jsonl)
            print.Document(ObjectOf(row));
        else
            _items.Add((JsonNode)ObjectOf(row));
    }

    public void Finish(long changes)
    {
        if (print.Format is OutputFormat.Json or OutputFormat.Yaml)
            print.Document(new JsonObject { ["items"] = _items, ["changes"] = changes });
        _items = [];
    }

    static string TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => "NULL",
        JsonValueKind.Object => $"x'{Convert.ToHexStringLower(value.GetProperty("base64").GetBytesFromBase64())}'",
        _ => value.ToString(),
    };

    void PrintLine(IEnumerable<string> cells)
        => context.Print(string.Join('\t', print.IsFitted ? cells : cells.Select(Plain.Line)));

    void PrintTable()
    {
        if (_table.Count > 0)
            print.Table(_table, [.. _columns.Select((name, at) => new Column<string[]>(name, row => row[at]))]);
        _table.Clear();
    }

    /// <summary>A repeated name gets a suffix, as in SQLite's subqueries: id, id:1.</summary>
    JsonObject ObjectOf(IReadOnlyList<JsonElement> row)
    {
        var item = new JsonObject();
        foreach (var (column, value) in _columns.Zip(row))
        {
            var name = column;
            for (var repeat = 1; item.ContainsKey(name); repeat++)
                name = $"{column}:{repeat}";
            item[name] = JsonNode.Parse(value.GetRawText());
        }
        return item;
    }
}
