using System.Runtime.InteropServices;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The blobs of a shard's live vertices, sorted by address and updated incrementally from cut to cut. Only
/// changed atoms are read, and only the pages with changes are rewritten.</summary>
sealed class ShardContent
{
    /// <summary>The rows that the external sort holds in memory.</summary>
    const int SortedAtOnce = 8192;

    /// <summary>A rewritten page with fewer rows is joined with the next.</summary>
    const int RowsMin = LayoutPage.RowsMax / 4;

    readonly IndexStore _store;

    /// <summary>Reads all atoms.</summary>
    public ShardContent(ShardCut cut, IndexStore store)
    {
        (_store, Cut) = (store, cut.Versions);
        var rows = cut.Blobs().Select(static one => new NamedBlob(one.Id.Data, one.Id.Segment, one.Blob));
        Layout = new ChunkLayout(store, LayoutPage.Write(store, Sort(rows)));
    }

    public VersionVector Cut { get; private set; }

    public ChunkLayout Layout { get; private set; }

    /// <param name="cut">May be earlier than, later than or concurrent with the current cut.</param>
    /// <param name="changed">A superset of the vertices whose blob differs there, in any order.</param>
    public void MoveTo(VersionVector cut, IEnumerable<(AtomId Id, BlobRef? Blob)> changed)
    {
        using var edits = Sort(changed.Select(static one
            => new NamedBlob(one.Id.Data, one.Id.Segment, one.Blob ?? Absent))).GetEnumerator();
        if (edits.MoveNext())
            Layout = new ChunkLayout(_store, Edit(edits));
        Cut = cut;
    }

    /// <summary>Marks the edit of a vertex without a blob.</summary>
    static BlobRef Absent => new(default, uint.MaxValue);

    static bool Apply(List<NamedBlob> rows, NamedBlob edit)
    {
        var at = rows.BinarySearch(edit, NamedBlob.ByVertex);
        if (edit.Blob == (at < 0 ? Absent : rows[at].Blob))
            return false;
        if (at < 0) rows.Insert(~at, edit);
        else if (edit.Blob == Absent) rows.RemoveAt(at);
        else rows[at] = edit;
        return true;
    }

    // The edits are at their first item. The last page also takes those beyond its end.
    LayoutPage[] Edit(IEnumerator<NamedBlob> edits)
    {
        var (pages, rows, hasEdit) = (new List<LayoutPage>(), new List<NamedBlob>(), true);
        foreach (var page in Layout.Pages.DefaultIfEmpty())
        {
            var isLast = page is null || page == Layout.Pages[^1];
            var isChanged = rows.Count > 0;
            if (page is not null && (isChanged || IsEdited()))
                rows.AddRange(page.Read());
            for (; IsEdited(); hasEdit = edits.MoveNext())
            {
                isChanged |= Apply(rows, edits.Current);
                WriteBefore(edits.Current, rows, pages);
            }
            if (!isChanged && page is not null)
            {
                pages.Add(page);
                rows.Clear();
            }
            if (isLast || rows.Count >= RowsMin)
                WriteEvenly(rows, pages);

            bool IsEdited() => hasEdit && (isLast || edits.Current.Vertex.CompareTo(page!.LastVertex) <= 0);
        }
        return [.. pages];
    }

    // Bounds the memory when very many blobs are added to one page.
    void WriteBefore(NamedBlob edit, List<NamedBlob> rows, List<LayoutPage> pages)
    {
        if (rows.Count > 2 * LayoutPage.RowsMax && rows[LayoutPage.RowsMax].Vertex.CompareTo(edit.Vertex) <= 0)
            pages.Add(TakePage(rows, LayoutPage.RowsMax));
    }

    void WriteEvenly(List<NamedBlob> rows, List<LayoutPage> pages)
    {
        for (var left = (rows.Count + LayoutPage.RowsMax - 1) / LayoutPage.RowsMax; left > 0; left--)
            pages.Add(TakePage(rows, rows.Count / left));
    }

    LayoutPage TakePage(List<NamedBlob> rows, int count)
    {
        var page = new LayoutPage(_store, CollectionsMarshal.AsSpan(rows)[..count]);
        rows.RemoveRange(0, count);
        return page;
    }

    // An external merge sort, whose last run stays in memory.
    IEnumerable<NamedBlob> Sort(IEnumerable<NamedBlob> rows)
    {
        var runs = new PriorityQueue<IEnumerator<NamedBlob>, NamedBlob>(NamedBlob.ByVertex);
        foreach (var some in rows.Chunk(SortedAtOnce))
        {
            Array.Sort(some, NamedBlob.ByVertex);
            Advance((some.Length < SortedAtOnce ? some
                : LayoutPage.Write(_store, some).SelectMany(static page => page.Read())).GetEnumerator());
        }
        while (runs.TryDequeue(out var next, out var row))
        {
            yield return row;
            Advance(next);
        }

        void Advance(IEnumerator<NamedBlob> run)
        {
            if (run.MoveNext())
                runs.Enqueue(run, run.Current);
        }
    }
}
