using System.Text;

namespace QuilActors.Protocols.Hypergraph.Models;

readonly record struct CsvCell(string Text, bool IsQuoted)
{
    public static CsvCell Empty { get; } = new("", false);
}

/// <param name="Line">The 1-based line on which the row starts.</param>
/// <param name="Fault">Why the row is malformed, as the end of a sentence; null if it is not.</param>
sealed record CsvRow(long Line, CsvCell[] Cells, string? Fault = null)
{
    public int Width => Cells.Length;

    /// <summary>The width without the empty cells at the end.</summary>
    public int Filled => Array.FindLastIndex(Cells, static cell => cell.Text != "") + 1;

    /// <summary>Programs that quote cells never leave a quote in an unquoted one.</summary>
    public bool HasBareQuote
        => Array.Exists(Cells, static cell => !cell.IsQuoted && cell.Text.Contains('"', StringComparison.Ordinal));

    public bool IsQuoted => Array.TrueForAll(Cells, static cell => cell.IsQuoted || cell.Text == "");

    public CsvCell this[int column] => column < Cells.Length ? Cells[column] : CsvCell.Empty;
}

/// <summary>Splits text into rows, for a known separator and quoting. It accepts any line ending and spaces around
/// cells. A malformed row is marked instead of thrown, so that several readings of a file can be compared.</summary>
sealed class CsvReader(TextReader text, char separator, CsvQuoting quoting)
{
    const int CellCharsMax = HypergraphLimits.BodyBytesMax, ColumnsMax = 16_384, End = -1;

    readonly StringBuilder _cell = new();
    long _line = 1;
    int _next;
    string? _fault;

    bool IsInCell => _next is not (End or '\n') && _next != separator;

    /// <summary>Includes empty rows. Ends after a row that exceeds a limit.</summary>
    public IEnumerable<CsvRow> Rows(long firstLine)
    {
        Take();
        while (_line < firstLine && _next != End)
            Take();
        while (_next != End)
            yield return ReadRow();
    }

    CsvRow ReadRow()
    {
        var (line, cells) = (_line, new List<CsvCell>());
        _fault = null;
        do
        {
            cells.Add(ReadCell());
            if (cells.Count > ColumnsMax)
                Stop($"has over {ColumnsMax} cells");
        }
        while (Take() is not (End or '\n'));
        return new CsvRow(line, [.. cells], _fault);
    }

    CsvCell ReadCell()
    {
        _cell.Clear();
        SkipSpaces();
        var isQuoted = _next == '"' && quoting is CsvQuoting.Double or CsvQuoting.Backslash;
        if (isQuoted)
        {
            ReadQuoted();
            SkipSpaces();
            if (IsInCell)
                _fault ??= "has text after the closing quote of a cell";
        }
        if (quoting == CsvQuoting.Postgres)
            return ReadEscaped();
        while (IsInCell)
            Append(Take());
        return new CsvCell(isQuoted ? _cell.ToString() : _cell.ToString().TrimEnd(), isQuoted);
    }

    void ReadQuoted()
    {
        Take();
        while (_next != End)
        {
            var read = Take();
            if (read == '"' && _next != '"')
                return;
            var escapes = read == '"' || (read == '\\' && quoting == CsvQuoting.Backslash && _next is '"' or '\\');
            Append(escapes ? Take() : read);
        }
        _fault ??= "has a double quote that is not closed";
    }

    // The format is exact about missing values, so each other cell counts as quoted.
    CsvCell ReadEscaped()
    {
        while (IsInCell)
        {
            var read = Take();
            if (read == '\\' && _next != End)
            {
                read = Take();
                if (read == 'N' && _cell.Length == 0 && !IsInCell)
                    return CsvCell.Empty;
                if ("bfnrtv".IndexOf((char)read, StringComparison.Ordinal) is >= 0 and var at)
                    read = "\b\f\n\r\t\v"[at];
            }
            Append(read);
        }
        return new CsvCell(_cell.ToString(), IsQuoted: true);
    }

    void SkipSpaces()
    {
        while (quoting != CsvQuoting.Postgres && IsInCell && char.IsWhiteSpace((char)_next))
            Take();
    }

    void Append(int read)
    {
        if (_cell.Append((char)read).Length > CellCharsMax)
            Stop($"has a cell of over {CellCharsMax} characters, or a double quote that is not closed");
    }

    void Stop(string fault) => (_fault, _next) = (fault, End);

    int Take()
    {
        var taken = _next;
        if (taken == End)
            return End;
        _line += taken == '\n' ? 1 : 0;
        _next = text.Read();
        if (_next == '\r')
            _next = text.Peek() == '\n' ? text.Read() : '\n';
        return taken;
    }
}
