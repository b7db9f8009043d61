using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>A CSV column. Its type, and whether words such as NA are missing values, are decided from all cells before
/// any is converted.</summary>
sealed class Column
{
    readonly ColumnHeader _header;
    readonly IReadOnlyList<string>? _nulls;
    readonly TypeInference _inference;

    /// <summary>Each distinct cell that may stand for a missing value.</summary>
    readonly Dictionary<CsvCell, LineTally> _seen = [];

    readonly string? _declared;
    readonly bool _isList;

    /// <summary>R quotes the header and all text, so its unquoted NA is not text.</summary>
    bool _quotesAllText;

    public Column(ColumnHeader header, int place, CsvText text, CsvOptions options)
    {
        (_header, Place, _nulls) = (header, place, options.Nulls);
        var type = options.Types.LastOrDefault(one => DataShape.IsSame(one.Column, header.Name)).Type ?? header.Type;
        _declared = type is null ? null : CellKind.Declared(type);
        _isList = header.Role == ColumnRole.Label || (type is not null && CellKind.IsList(type));
        _inference = new TypeInference(CellKind.Candidates(text.Separator, options, _declared));
        _quotesAllText = text.Header[place].IsQuoted && text.Header.IsQuoted;
        Property = DataNames.Word(header.Name);
    }

    public int Place { get; }

    public string Name => _header.Name;

    public Term Property { get; }

    public ColumnRole Role => _header.Role;

    public string Space => _header.Space;

    CellKind Kind => field ??= _inference.Kind;

    /// <exception cref="GraphException">A cell does not have the declared type.</exception>
    public void Look(CsvRow row)
    {
        var cell = row[Place];
        if (cell.Text == "")
            return;
        if (IsMarker(cell))
        {
            if (!_seen.TryGetValue(cell, out var lines))
                _seen[cell] = lines = new LineTally();
            lines.Add(row.Line);
            return;
        }
        _quotesAllText &= cell.IsQuoted;
        foreach (var value in Split(cell.Text))
        {
            if (_inference.Add(value, row.Line))
                continue;
            throw new GraphException(GraphFault.Syntax, $"line {row.Line}: '{GraphException.Excerpt(value)}' in "
                + $"column {GraphException.Excerpt(Name)} is not a valid {_declared}",
                "state its form with --decimal, --dates or --null, or another type with --type; "
                + "if a colon is part of the column's name, use --header-style plain");
        }
    }

    /// <summary>Call after the last <see cref="Look"/>.</summary>
    public void Describe(LoadReport report)
    {
        var missing = _seen.Where(one => IsMissing(one.Key)).Sum(static one => one.Value.Count);
        report.Columns.Add((Name, Kind.Name + (_isList ? "[]" : "") + (missing > 0 ? $" ({missing} null)" : "")));
        if (Role != ColumnRole.Value)
            return;
        var name = GraphException.Excerpt(Name);
        var asText = $"--type '{name}=string'";
        if (_inference.UnclearMark is { } unclear)
        {
            report.Warn($"column {name} is read as {Kind.Name}: {unclear}, which may be a fraction or thousands",
                "use --decimal point or --decimal comma");
        }
        else if (_inference.Misfit is { } misfit)
        {
            report.Warn($"column {name} is text, since {misfit}",
                $"confirm with {asText}, or state its form with --decimal, --dates or --null");
        }
        foreach (var (cell, lines) in _seen.Where(one => IsGuessed(one.Key)))
        {
            report.Warn(
                $"'{cell.Text}' in column {name} is read as {(IsMissing(cell) ? "missing" : "text")} in {lines.Lines}",
                $"use --null '{cell.Text}' if it is missing, or {asText} if it is text");
        }
    }

    /// <summary>The values in a row, as they are written.</summary>
    public string[] Cells(CsvRow row) => IsMissing(row[Place]) ? [] : Split(row[Place].Text);

    /// <summary>Empty if the value is missing.</summary>
    public string KeyOf(CsvRow row) => IsMissing(row[Place]) ? "" : KeyOf(row[Place].Text);

    /// <summary>A whole number gives the same key however it is written.</summary>
    public string KeyOf(string cell)
    {
        var key = Kind.IsNumber && Kind.Read(cell) is { } number ? CellNumbers.KeyOf(number.Text) : null;
        return key is not null && key.TrimStart('-').All(char.IsAsciiDigit) ? key
            : Kind == CellKind.Text ? cell
            : CellNumbers.KeyOf(cell);
    }

    public IEnumerable<Quad> Of(Term subject, CsvRow row)
        => Cells(row).Select(cell => new Quad(subject, Property, Kind.Read(cell)!));

    string[] Split(string text)
        => _isList ? text.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) : [text];

    bool IsMarker(CsvCell cell) => _nulls?.Contains(cell.Text)
        ?? (Role == ColumnRole.Value && CellKind.IsMissingMarker(cell.Text));

    bool IsMissing(CsvCell cell)
        => cell.Text == "" || (IsMarker(cell) && (IsSurelyMissing(cell) || Kind != CellKind.Text));

    bool IsSurelyMissing(CsvCell cell)
        => _nulls is not null || (!cell.IsQuoted && (_quotesAllText || cell.Text == CellKind.SqlNull));

    bool IsGuessed(CsvCell marker)
        => _declared is null && !IsSurelyMissing(marker) && (!marker.IsQuoted || Kind != CellKind.Text);
}
