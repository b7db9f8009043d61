using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Lookups;

/// <summary>Assigns records to pages of equal size by next fit, in the order of their hashes. No record spans two
/// pages, so one page answers any lookup. The result does not depend on the order of the input.</summary>
sealed class PagePacking
{
    /// <summary>More pages shorten the hint and lengthen each query. Next fit needs at most twice as many.</summary>
    const int PagesWanted = 1 << 14;

    const int PageBytesMin = 256;

    /// <summary>The vectorised matrix product needs a multiple of this many rows.</summary>
    const int RowStep = 16;

    readonly PageRecord[] _records;

    /// <summary>The first record of each page, and then the number of records.</summary>
    readonly List<int> _starts = [0];

    /// <exception cref="GraphException">The table would be too large.</exception>
    public PagePacking(IEnumerable<PageRecord> records)
    {
        _records = [.. records.OrderBy(static record => record.Name)];
        var total = _records.Sum(static record => (long)record.Bytes);
        RequireFit(total);
        var longest = Runs().Select(static run => run.Bytes).Append(PageBytesMin).Max();
        var pageBytes = RoundUp(Math.Max(longest, (int)(total / PagesWanted)), RowStep);
        var pages = Split(pageBytes);
        if (pages > PageLayout.WholePagesMax)
            pages = RoundUp(pages, TableLayout.ColumnStep);
        Layout = new PageLayout(Bytes32.Zero, pages, pageBytes);
        RequireFit(Layout.TableBytes);
    }

    /// <summary>The shape, still without an id.</summary>
    public PageLayout Layout { get; }

    /// <returns>The page's first hash.</returns>
    public ulong Fill(int number, Span<byte> page)
    {
        page.Clear();
        if (_records.Length == 0 || number >= _starts.Count - 1)
            return PageRecord.NoHash;
        for (var i = _starts[number]; i < _starts[number + 1]; i++)
        {
            _records[i].CopyTo(page);
            page = page[_records[i].Bytes..];
        }
        return _records[_starts[number]].Hash;
    }

    static int RoundUp(int value, int step) => (value + step - 1) / step * step;

    static void RequireFit(long bytes)
    {
        if (bytes > PageLayout.TableBytesMax)
        {
            throw new GraphException(GraphFault.TooLarge,
                $"the table for oblivious lookups needs {bytes} bytes or more; the limit is {PageLayout.TableBytesMax}",
                "divide the data among several graphs or stores; the node learns which of them is read");
        }
    }

    int Split(int pageBytes)
    {
        var used = 0;
        foreach (var (start, bytes) in Runs())
        {
            if ((used += bytes) <= pageBytes)
                continue;
            _starts.Add(start);
            used = bytes;
        }
        _starts.Add(_records.Length);
        return _starts.Count - 1;
    }

    /// <summary>Records with equal hashes must share a page, because the directory cannot separate them.</summary>
    IEnumerable<(int Start, int Bytes)> Runs()
    {
        for (var next = 0; next < _records.Length;)
        {
            var (start, bytes) = (next, 0);
            while (next < _records.Length && _records[next].Hash == _records[start].Hash)
                bytes += _records[next++].Bytes;
            yield return (start, bytes);
        }
    }
}
