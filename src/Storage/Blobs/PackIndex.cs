using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Blobs;

/// <param name="GivenMs">When it was last put, in Unix milliseconds.</param>
readonly record struct PackedBlob(BlobLocation Place, long GivenMs);

/// <summary>Maps the hashes of packed blobs to their records, and counts each pack's live bytes. Not thread-safe.
/// </summary>
sealed class PackIndex(OrderedIndex index)
{
    readonly Dictionary<int, BlobPack> _packs = [];
    readonly Dictionary<BlobPack, int> _numbers = [];
    int _lastNumber;

    public long Count => index.Count;

    /// <summary>The size of all blobs, without the headers of their records.</summary>
    public long Bytes { get; private set; }

    public PackedBlob? Find(Bytes32 hash) => index.FindRow<Row>(hash.ToArray()) is { } row ? BlobOf(row) : null;

    /// <summary>The blobs whose hash begins with this byte.</summary>
    public List<(Bytes32 Hash, PackedBlob Blob)> List(byte first)
        => [.. index.ScanRows<Row>([first]).Select(entry => (new Bytes32(entry.Key), BlobOf(entry.Row)))];

    /// <summary>Records a blob's location. Its timestamp never decreases.</summary>
    /// <returns>The previous location.</returns>
    public BlobLocation? Put(Bytes32 hash, PackedBlob blob)
    {
        var (pack, offset, length) = blob.Place;
        if (_numbers.TryAdd(pack, _lastNumber + 1))
            _packs.Add(++_lastNumber, pack);
        var row = new Row(blob.GivenMs, offset, length, _numbers[pack]);
        var before = index.PutRow(hash.ToArray(), row);
        if (before?.GivenMs > row.GivenMs)
            index.PutRow(hash.ToArray(), row with { GivenMs = before.Value.GivenMs });
        Add(row, 1);
        return Add(before, -1);
    }

    /// <returns>False if the blob is not there.</returns>
    public bool Touch(Bytes32 hash, long givenMs) => index.FindRow<Row>(hash.ToArray()) is { } row
        && index.PutRow(hash.ToArray(), row with { GivenMs = givenMs }) is not null;

    public BlobLocation? Remove(Bytes32 hash) => Add(index.RemoveRow<Row>(hash.ToArray()), -1);

    /// <summary>Forgets a pack without live blobs.</summary>
    public void Remove(BlobPack pack)
    {
        if (_numbers.Remove(pack, out var number))
            _packs.Remove(number);
    }

    BlobLocation? Add(Row? row, int sign)
    {
        if (row is null)
            return null;
        var place = BlobOf(row.Value).Place;
        place.Pack.LiveBytes += sign * place.RecordBytes;
        Bytes += sign * place.Length;
        return place;
    }

    PackedBlob BlobOf(Row row) => new(new BlobLocation(_packs[row.Pack], row.Offset, row.Length), row.GivenMs);

    readonly record struct Row(long GivenMs, long Offset, int Length, int Pack);
}
