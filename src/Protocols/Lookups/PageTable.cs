using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Lookups;

/// <summary>The server's side of keyword PIR for clients that may read every record (experimental). Unlike a
/// <see cref="KeyedTable"/> it hides nothing from them, so building it needs no public-key operation. It is immutable,
/// and equal records give equal tables on all nodes.</summary>
sealed class PageTable
{
    const int HintColumnsPerStep = 16;

    readonly byte[] _matrix;
    readonly byte[] _download;
    readonly Bytes32 _digest;

    /// <param name="packing">The records.</param>
    /// <param name="checkTime">Called between short steps; it throws to abandon the build.</param>
    public PageTable(PagePacking packing, Action checkTime)
    {
        var shape = packing.Layout;
        _download = new byte[shape.DownloadBytes];
        _matrix = shape.IsScanned ? FillMatrix(packing, _download) : [];
        if (!shape.IsScanned)
            FillPages(packing, 0, _download.AsSpan(shape.DirectoryBytes), _download);
        Layout = shape with { Id = Manifest.DigestOf(shape.IsScanned ? _matrix : _download) };
        for (var first = 0; shape.IsScanned && first < SimplePir.Dimension; first += HintColumnsPerStep)
        {
            checkTime();
            Layout.Pir().FillHint(_matrix, first, HintColumnsPerStep, _download.AsSpan(shape.DirectoryBytes));
        }
        _digest = Manifest.DigestOf(_download);
    }

    public PageLayout Layout { get; }

    public byte[] Answer(PageRequest request) => request.Kind switch
    {
        RequestKind.Hello => Exchange.Reply(Fields.Join(WriteManifest)),
        _ when request.Table != Layout.Id => PageRequest.Stale(),
        RequestKind.Fetch => Exchange.Part(_download, request.Body.Span) is { } part
            ? Exchange.Reply(part)
            : Exchange.Refusal(ObliviousStatus.Malformed),
        _ when Layout.IsScanned && request.Body.Length == Layout.QueryBytes
            => Exchange.Reply(Layout.Pir().Answer(_matrix, request.Body.Span)),
        _ => Exchange.Refusal(ObliviousStatus.Malformed),
    };

    static byte[] FillMatrix(PagePacking packing, byte[] directory)
    {
        var (rows, columns) = (packing.Layout.PageBytes, packing.Layout.Pages);
        var (matrix, band) = (new byte[rows * columns], new byte[rows * TableLayout.ColumnStep]);
        for (var first = 0; first < columns; first += TableLayout.ColumnStep)
        {
            FillPages(packing, first, band, directory);
            KeyedTable.Transpose(band, matrix.AsSpan(first), rows, columns);
        }
        return matrix;
    }

    static void FillPages(PagePacking packing, int first, Span<byte> pages, byte[] directory)
    {
        for (var number = first; !pages.IsEmpty; number++)
        {
            var page = pages[..packing.Layout.PageBytes];
            var firstHash = packing.Fill(number, page);
            PageLayout.WriteEntry(directory, number, firstHash, page);
            pages = pages[page.Length..];
        }
    }

    void WriteManifest(CanonicalWriter writer)
    {
        Layout.Write(writer);
        writer.B32(_digest);
    }
}
