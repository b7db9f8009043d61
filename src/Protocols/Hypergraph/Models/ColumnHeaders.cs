using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>What a column of a property graph is for.</summary>
enum ColumnRole
{
    Value,
    Id,
    Label,
    From,
    To,
    Ignored,
}

/// <param name="Name">Empty for a role column that is not also a property.</param>
/// <param name="Type">As it is written, such as <c>int[]</c>; null if it is to be inferred.</param>
/// <param name="Space">The table of the nodes that the column names.</param>
sealed record ColumnHeader(string Name, ColumnRole Role = ColumnRole.Value, string? Type = null, string Space = "node");

/// <summary>Interprets a header: <c>name</c>, <c>name:type</c>, <c>name:type[]</c>, or a role in the syntax of Neo4j
/// (<c>:START_ID(space)</c>) or Neptune (<c>~from</c>). Names such as <c>geo:id</c> and <c>dc:date</c> have the same
/// form, so the whole row decides.</summary>
static partial class ColumnHeaders
{
    static readonly string[] Vocabularies = ["dc", "dct", "dcterms", "foaf", "og", "rdf", "rdfs", "skos", "xsd"];

    /// <exception cref="GraphException">The row may be that of a table or of a property graph.</exception>
    public static List<ColumnHeader> Read(CsvRow row, HeaderStyle? stated, LoadReport report)
    {
        List<Parts> all = [.. row.Cells.Select(static (cell, at)
            => Split(cell.Text == "" ? $"column{at + 1}" : cell.Text))];
        var style = stated ?? Detect(all, row.Line, report);
        if (style == HeaderStyle.Plain)
            return all.ConvertAll(static one => new ColumnHeader(one.Text));
        report.IsPropertyGraph = style == HeaderStyle.Graph;
        var prefixes = stated is null ? Prefixes(all) : [];
        var taken = all.Where(static one => one.IsConventional).Select(static one => one.Role).ToHashSet();
        return all.ConvertAll(one =>
        {
            var hasRole = style == HeaderStyle.Graph
                ? one.IsConventional || !(taken.Contains(one.Role) || prefixes.Contains(one.Name))
                : one.Role == ColumnRole.Ignored;
            if (one.Role != ColumnRole.Value && hasRole)
                return new ColumnHeader(one.Name, one.Role, null, one.Space == "" ? "node" : one.Space);
            return one.Name != "" && !prefixes.Contains(one.Name) && TypeOf(one, style) is { } type
                ? new ColumnHeader(one.Name, Type: type)
                : new ColumnHeader(one.Text);
        });
    }

    static HeaderStyle Detect(List<Parts> all, long line, LoadReport report)
    {
        const string Remedy = "use --header-style graph for a property graph, or --header-style plain for a table";
        if (all.Find(static one => one.Role is ColumnRole.Id or ColumnRole.From or ColumnRole.To) is not { } id)
            return HeaderStyle.Typed;
        if (all.Exists(static one => one.Role is ColumnRole.From or ColumnRole.To
            || (one.Role is ColumnRole.Id or ColumnRole.Label && (one.Name == "" || one.Space != ""))))
            return HeaderStyle.Graph;
        var hasKey = all.Exists(static one => DataShape.IsDefaultKey(one.Text)
            || (one.Role == ColumnRole.Value && DataShape.IsDefaultKey(one.Name)));
        if (all.Find(static one => one is { Role: ColumnRole.Id, IsConventional: true }) is { } node)
        {
            return !hasKey ? HeaderStyle.Graph : throw new GraphException(GraphFault.Syntax,
                $"line {line} has both a table's id and the node id '{GraphException.Excerpt(node.Text)}'", Remedy);
        }
        if (!hasKey)
            report.Warn($"'{GraphException.Excerpt(id.Text)}' is read as an ordinary column", Remedy);
        return HeaderStyle.Typed;
    }

    /// <summary>What precedes a colon is a namespace if it is a known vocabulary or several columns share it.</summary>
    static HashSet<string> Prefixes(List<Parts> all) => [.. Vocabularies, .. all
        .Where(static one => one.Role != ColumnRole.Ignored).CountBy(static one => one.Text.Split(':')[0].Trim())
        .Where(static one => one.Value > 1).Select(static one => one.Key)];

    static string? TypeOf(Parts one, HeaderStyle style) => CellKind.Declared(one.Word) is not null ? one.Word + one.List
        : style == HeaderStyle.Graph && one.Word.ToUpperInvariant() is "POINT" or "DURATION" or "TIME" or "LOCALTIME"
            ? CellKind.Text.Name + one.List
            : null;

    static Parts Split(string text)
    {
        var groups = Syntax().Match(text).Groups;
        return new Parts(text, groups[1].Value.Trim(), groups[2].Value, groups[3].Value, groups[4].Value);
    }

    [GeneratedRegex(@"^([^:]*):([A-Za-z_]+)(?:\(([^()]+)\))?(\[\])?(?:\{[^{}]*\})?\z")]
    private static partial Regex Syntax();

    sealed record Parts(string Text, string Name, string Word, string Space, string List)
    {
        public ColumnRole Role => (Text.StartsWith('~') ? Text : Word).ToUpperInvariant() switch
        {
            "ID" or "~ID" => ColumnRole.Id,
            "LABEL" or "TYPE" or "~LABEL" => ColumnRole.Label,
            "START_ID" or "~FROM" => ColumnRole.From,
            "END_ID" or "~TO" => ColumnRole.To,
            "IGNORE" => ColumnRole.Ignored,
            _ => ColumnRole.Value,
        };

        /// <summary>Whether a role is written as graph databases write it, unlike a prefixed name.</summary>
        public bool IsConventional => Name == "" || Space != "" || !Word.Any(char.IsLower);
    }
}
