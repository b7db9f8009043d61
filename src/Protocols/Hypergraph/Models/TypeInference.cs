using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>Finds the first of several types that fits all values of a column.</summary>
/// <param name="kinds">The candidates; those that do not fit are removed.</param>
sealed class TypeInference(List<CellKind> kinds)
{
    string? _first, _misfit, _grouped;
    bool _varies, _hasFigures, _showsMark;

    /// <summary>Text is the last candidate unless a type is declared.</summary>
    public CellKind Kind => _first is null || (!_varies && CellKind.IsAlsoWord(_first))
        || (IsMarkUnclear && kinds[^1] == CellKind.Text) ? kinds[^1] : kinds[0];

    /// <summary>The value whose point or comma has two meanings, with its line; null if another settles it.</summary>
    public string? UnclearMark => IsMarkUnclear ? _grouped : null;

    /// <summary>The value that makes the column text although it resembles numbers or dates, with its line.</summary>
    public string? Misfit => _hasFigures ? _misfit : null;

    bool IsMarkUnclear => kinds[0].IsMarkGuessed && _grouped is not null && !_showsMark;

    /// <returns>Whether a candidate remains.</returns>
    public bool Add(string value, long line)
    {
        _first ??= value;
        _varies |= value != _first;
        _hasFigures = _hasFigures || value.Count(char.IsLetter) * 2 < value.Count(char.IsDigit)
            || CellDates.NamesMonth(value);
        var removed = kinds.RemoveAll(kind => kind.Read(value) is null);
        if (kinds.Count == 0)
            return false;
        if (removed > 0 && kinds[0] == CellKind.Text)
            _misfit = Cite(value, line);
        if (kinds[0].IsMarkGuessed && value.AsSpan().ContainsAny('.', ','))
        {
            if (CellNumbers.MayBeGrouped(value))
                _grouped ??= Cite(value, line);
            else
                _showsMark = true;
        }
        return true;
    }

    static string Cite(string value, long line) => $"line {line} has '{GraphException.Excerpt(value)}'";
}
