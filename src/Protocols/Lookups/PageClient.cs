using System.Numerics;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Lookups;

/// <summary>The part of a table that is the same for all names, with its verified digest.</summary>
sealed record PageDownload(PageLayout Layout, Bytes32 Digest, byte[] Bytes);

/// <summary>Looks up names in a <see cref="PageTable"/> (experimental). It decodes nothing before the exchange has
/// ended, so its messages cannot depend on a result.</summary>
/// <param name="names">What to look up. The queries are padded to a power of two.</param>
/// <param name="cached">An earlier <see cref="Download"/>, which is used if the table is unchanged.</param>
/// <param name="entropy">Must be secret from the server.</param>
sealed class PageClient(IReadOnlyList<Bytes32> names, PageDownload? cached, Entropy entropy) : IObliviousTalk
{
    readonly List<(uint[] Secret, byte[] Answer)> _answers = [];
    PageDownload? _table;
    uint[] _secret = [];
    int _fetched;
    int? _expected;

    public byte[]? Request { get; private set; } = Exchange.Request(RequestKind.Hello, 0, default, []);

    /// <summary>Null until it is complete.</summary>
    public PageDownload? Download { get; private set; }

    public ObliviousStatus Take(ReadOnlySpan<byte> reply)
    {
        var status = Exchange.StatusOf(reply, _expected);
        if (status != ObliviousStatus.Ok)
            return status;
        if (_table is null)
            status = TakeManifest(reply[1..]);
        else if (Download is null)
            status = TakePart(_table, reply[1..]);
        else
            _answers.Add((_secret, reply[1..].ToArray()));
        if (status == ObliviousStatus.Ok)
            Request = Download is null ? NextPart(_table!) : NextQuery(Download);
        return status;
    }

    /// <summary>The result for one of the names.</summary>
    public LookupResult Open(int index)
    {
        Invariant.Require(Request is null, "the exchange has ended");
        var (layout, _, bytes) = Download!;
        var number = layout.PageOf(bytes, PageRecord.HashOf(names[index]));
        var content = bytes.AsSpan(layout.DirectoryBytes);
        var page = layout.IsScanned
            ? layout.Pir().Open(content, _answers[index].Secret, _answers[index].Answer).AsSpan()
            : content.Slice(number * layout.PageBytes, layout.PageBytes);
        return PageLayout.IsIntact(bytes, number, page) && PageRecord.TryFind(page, names[index], out var value)
            ? new LookupResult(ObliviousStatus.Ok, value)
            : new LookupResult(ObliviousStatus.CheckFailed);
    }

    ObliviousStatus TakeManifest(ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(body);
        var (layout, digest) = (PageLayout.Read(ref reader), reader.B32());
        if (!reader.Complete)
            return ObliviousStatus.Malformed;
        Download = cached is not null && cached.Layout == layout && cached.Digest == digest ? cached : null;
        _table = Download ?? new PageDownload(layout, digest, new byte[layout.DownloadBytes]);
        return ObliviousStatus.Ok;
    }

    ObliviousStatus TakePart(PageDownload table, ReadOnlySpan<byte> part)
    {
        part.CopyTo(table.Bytes.AsSpan(_fetched));
        if ((_fetched += part.Length) < table.Bytes.Length)
            return ObliviousStatus.Ok;
        if (Manifest.DigestOf(table.Bytes) != table.Digest)
            return ObliviousStatus.CheckFailed;
        Download = table;
        return ObliviousStatus.Ok;
    }

    byte[] NextPart(PageDownload table)
    {
        _expected = Math.Min(Exchange.PartBytes, table.Bytes.Length - _fetched);
        return Exchange.Request(
            RequestKind.Fetch, _expected.Value, table.Layout.Id, Fields.Join(writer => writer.U32((uint)_fetched)));
    }

    byte[]? NextQuery(PageDownload table)
    {
        var layout = table.Layout;
        if (!layout.IsScanned || _answers.Count == BitOperations.RoundUpToPowerOf2((uint)names.Count))
            return null;
        var hash = PageRecord.HashOf(names[_answers.Count % names.Count]);
        var (query, secret) = layout.Pir().Ask(layout.PageOf(table.Bytes, hash), entropy);
        (_secret, _expected) = (secret, layout.AnswerBytes);
        return Exchange.Request(RequestKind.Lookup, layout.AnswerBytes, layout.Id, query);
    }
}
