using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <param name="Line">The 1-based line on which the row starts.</param>
sealed record CsvRow(long Line, string[] Cells)
{
    public string this[int column] => column < Cells.Length ? Cells[column] : "";
}

/// <summary>A lenient CSV parser: RFC 4180 with any common separator and line ending, a <c>sep=</c> line, titles above
/// the header, empty rows, and spaces around cells.</summary>
sealed class CsvText
{
    const int SampleChars = 64 << 10, SampleRows = 20;
    const int CellCharsMax = HypergraphLimits.BodyBytesMax, ColumnsMax = 16_384;

    readonly Stream _bytes;

    /// <param name="bytes">Is read several times.</param>
    public CsvText(Stream bytes)
    {
        _bytes = bytes;
        var sample = new char[SampleChars];
        using (var text = Open())
            sample = sample[..text.ReadBlock(sample)];
        var isNamed = sample.AsSpan().StartsWith("sep=", StringComparison.OrdinalIgnoreCase) && sample.Length > 4;
        Separator = isNamed ? sample[4] : "\t;,|".MaxBy(separator => Evenness(Sample(sample, separator)));
        if (!isNamed && Evenness(Sample(sample, Separator)) == default)
            Separator = ',';
        var rows = Sample(sample, Separator).Where(row => !isNamed || row.Line > 1).ToList();
        // A title is one cell above rows of several.
        Header = rows.Find(static row => row.Cells.Count(static cell => cell != "") > 1) is { } wide
            && (wide == rows[0] || rows.Count(row => row.Cells.Length > 1) * 2 > rows.Count) ? wide
            : rows.FirstOrDefault() ?? throw new GraphException(
                GraphFault.Syntax, "the table has no header", "name the columns in the first row");
    }

    public char Separator { get; }

    public CsvRow Header { get; }

    /// <summary>The non-empty rows below the header.</summary>
    public IEnumerable<CsvRow> Rows()
    {
        using var text = Open();
        foreach (var row in Read(text, Separator, isWhole: true).Where(row => row.Line > Header.Line))
        {
            if (row.Cells.Length > Header.Cells.Length)
            {
                throw new GraphException(GraphFault.Syntax,
                    $"line {row.Line} has {row.Cells.Length} cells, the header in line {Header.Line} "
                    + $"has {Header.Cells.Length}",
                    $"name each column, and put a cell that has a '{Separator}' in double quotes");
            }
            yield return row;
        }
    }

    static List<CsvRow> Sample(char[] sample, char separator)
        => [.. Read(new StringReader(new string(sample)), separator, isWhole: false).Take(SampleRows)];

    /// <summary>How many rows have the most usual number of cells above one, and that number.</summary>
    static (int Rows, int Cells) Evenness(List<CsvRow> rows) => rows.Where(static row => row.Cells.Length > 1)
        .CountBy(static row => row.Cells.Length).Select(static kind => (kind.Value, kind.Key)).DefaultIfEmpty().Max();

    /// <summary>Rows without their empty cells at the end.</summary>
    static IEnumerable<CsvRow> Read(TextReader text, char separator, bool isWhole)
    {
        var (cells, cell, line, begun) = (new List<string>(), new StringBuilder(), 1L, 1L);
        // The length of the cell's quoted part, which is not trimmed.
        var (isQuoted, quoted) = (false, (int?)null);
        for (var read = text.Read(); ; read = text.Read())
        {
            var c = (char)read;
            if (read == '\r')
                c = text.Peek() == '\n' ? (char)text.Read() : '\n';
            line += c == '\n' ? 1 : 0;
            if ((isQuoted && read < 0) || cell.Length > CellCharsMax || cells.Count > ColumnsMax)
            {
                if (!isWhole)
                    yield break;
                throw new GraphException(GraphFault.Syntax, isQuoted
                    ? $"line {begun} has a double quote that is not closed"
                    : $"line {begun} has over {ColumnsMax} cells, or one of over {CellCharsMax} characters",
                    "a quote inside a quoted cell is written twice; store long texts as files, through S3");
            }
            if (isQuoted && c == '"' && text.Peek() != '"')
                (isQuoted, quoted) = (false, cell.Length);
            else if (isQuoted)
                cell.Append(c == '"' ? (char)text.Read() : c);
            else if (c == '"' && quoted is null && string.IsNullOrWhiteSpace(cell.ToString()))
                (isQuoted, cell.Length) = (true, 0);
            else if (read >= 0 && c != separator && c != '\n')
                cell.Append(c);
            else
            {
                var whole = cell.ToString();
                cells.Add(quoted is { } kept ? whole[..kept] + whole[kept..].TrimEnd() : whole.Trim());
                (cell.Length, quoted) = (0, null);
                if (c == separator)
                    continue;
                if (cells.FindLastIndex(static one => one != "") is >= 0 and var last)
                    yield return new CsvRow(begun, [.. cells[..(last + 1)]]);
                if (read < 0)
                    yield break;
                cells.Clear();
                begun = line;
            }
        }
    }

    TextReader Open()
    {
        _bytes.Position = 0;
        return SavedText.Open(_bytes);
    }
}
