using System.Text;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>Builds a generated page of the manual.</summary>
sealed class MarkdownPage(string title, string source)
{
    readonly StringBuilder _text = new(
        $"# {title}\n\n<!-- Generated from {source} by tests/Cli.Tests/Reference. Do not edit. -->\n");

    /// <summary>Escapes plain text, except for its code spans.</summary>
    public static string Escape(string text) => string.Join('`', text.Split('`').Select((part, index)
        => index % 2 == 1 ? part : part.Replace("<", "&lt;").Replace("*", "\\*").Replace("~", "\\~")));

    public void Add(string markdown) => _text.Append('\n').Append(markdown).Append('\n');

    /// <summary>Adds a table, unless it has no rows.</summary>
    public void Table(string[] header, IEnumerable<string[]> rows)
    {
        if (rows.Select(Row).ToArray() is { Length: > 0 } lines)
            Add(string.Join('\n', [Row(header), "|" + string.Concat(header.Select(_ => "---|")), .. lines]));
    }

    public override string ToString() => _text.ToString();

    static string Row(string[] cells)
        => $"| {string.Join(" | ", cells.Select(cell => Escape(cell).Replace("|", "\\|").Replace('\n', ' ')))} |";
}
