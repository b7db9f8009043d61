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

/// <summary>A CSV column. Its header is <c>name</c>, <c>name:type</c>, <c>name:type[]</c>, or a role in the syntax of
/// Neo4j (<c>:START_ID(space)</c>) or Neptune (<c>~from</c>). The type is inferred from all cells before any is
/// converted.</summary>
sealed partial class Column
{
    readonly List<CellKind> _kinds;
    readonly HashSet<CellKind> _shown = [];
    readonly string? _declared;
    readonly bool _isList;
    readonly char _separator;
    (long Line, string Cell)? _untyped;
    bool _hasFigures;

    public Column(string header, int place, char separator)
    {
        (Place, _separator) = (place, separator);
        var parts = Parts().Match(header);
        var (word, space) = (parts.Groups[2].Value, parts.Groups[3]);
        Role = (header.StartsWith('~') ? header : word).ToUpperInvariant() switch
        {
            "ID" or "~ID" => ColumnRole.Id,
            "LABEL" or "TYPE" or "~LABEL" => ColumnRole.Label,
            "START_ID" or "~FROM" => ColumnRole.From,
            "END_ID" or "~TO" => ColumnRole.To,
            "IGNORE" => ColumnRole.Ignored,
            _ => ColumnRole.Value,
        };
        _declared = CellKind.NameOf(word);
        _isList = Role == ColumnRole.Label || (_declared is not null && parts.Groups[4].Success);
        Space = space.Success ? space.Value : "node";
        Name = Role != ColumnRole.Value || _declared is not null ? parts.Groups[1].Value.Trim()
            : header == "" ? $"column{place + 1}"
            : header;
        Property = DataNames.Word(Name);
        _kinds = CellKind.All(separator).FindAll(kind => _declared is null || kind.Name == _declared);
    }

    public int Place { get; }

    /// <summary>Empty for a role column that is not also a property.</summary>
    public string Name { get; }

    public Term Property { get; }

    public ColumnRole Role { get; }

    /// <summary>The table of the nodes that it names.</summary>
    public string Space { get; }

    /// <summary>A warning if the column is text although it looks like numbers or dates; otherwise null.</summary>
    public string? Doubt => Role == ColumnRole.Value && _declared is null && _hasFigures && Kind == CellKind.Text
        && _untyped is var (line, cell)
        ? $"column {GraphException.Excerpt(Name)} is text, since line {line} has '{GraphException.Excerpt(cell)}'"
        : null;

    CellKind Kind => field ??= _kinds.Find(_shown.Contains) ?? _kinds[0];

    public IEnumerable<string> Cells(CsvRow row) => _isList
        ? row[Place].Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        : row[Place] == "" ? [] : [row[Place]];

    /// <exception cref="GraphException">A cell does not have the declared type.</exception>
    public void Look(CsvRow row)
    {
        foreach (var cell in Cells(row))
        {
            _kinds.RemoveAll(kind => kind.Read(cell) is null);
            _shown.UnionWith(_kinds.Where(kind => _declared is not null || kind.IsShownBy(cell, _separator)));
            _hasFigures |= cell.Any(char.IsDigit) && cell.Count(char.IsLetter) * 2 < cell.Count(char.IsDigit);
            if (_untyped is null && _kinds.Find(_shown.Contains) == CellKind.Text)
                _untyped = (row.Line, cell);
            if (_kinds.Count == 0)
            {
                throw new GraphException(GraphFault.Syntax, $"line {row.Line}: '{GraphException.Excerpt(cell)}' in "
                    + $"column {GraphException.Excerpt(Name)} is not a valid {_declared}",
                    "write numbers like 1234.5 and dates like 2030-01-31, or make the column :string");
            }
        }
    }

    /// <summary>A cell as a record key. Some programs write 7 as 7.0 in columns with missing values.</summary>
    public string KeyOf(string cell)
        => Kind != CellKind.Text && cell.EndsWith(".0", StringComparison.Ordinal) ? cell[..^2] : cell;

    public IEnumerable<Quad> Of(Term subject, CsvRow row)
        => Cells(row).Select(cell => new Quad(subject, Property, Kind.Read(cell)!));

    [GeneratedRegex(@"^([^:]*):([A-Za-z_]+)(?:\(([^()]+)\))?(\[\])?\z")]
    private static partial Regex Parts();
}
