using System.Runtime.InteropServices;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Blobs;

/// <param name="GivenMs">When it was last put, in Unix milliseconds.</param>
readonly record struct PackedBlob(BlobLocation Place, long GivenMs);

/// <summary>Maps the hashes of packed blobs to their records, and counts each pack's live bytes. Its mark says how far
/// each pack is indexed, so a start reads only the later records. Not thread-safe.</summary>
sealed class PackIndex(IndexDatabase database)
{
    /// <summary>A crash undoes uncommitted deletions, whose space then returns only with the sweep.</summary>
    const int UncommittedDeletionsMax = 1024;

    readonly OrderedIndex _rows = database.Table("blobs");
    readonly IndexCounter _bytes = database.Counter("bytes");
    readonly SortedDictionary<int, BlobPack> _packs = [];
    readonly Dictionary<BlobPack, PackMark> _marks = [];

    /// <summary>Records before these offsets were indexed by an earlier process, and may have been deleted since.
    /// </summary>
    readonly Dictionary<BlobPack, long> _resumedAt = [];
    long _uncommittedBytes, _uncommittedDeletions;

    public long Count => _rows.Count;

    /// <summary>The size of all blobs, without the headers of their records.</summary>
    public long Bytes => _bytes.Value;

    /// <summary>The start had to read all packs although they are, or were, not small.</summary>
    public bool WasRebuilt { get; private set; }

    public bool IsWorthKeeping => database.IsWorthKeeping;

    public bool IsCommitDue => IsWorthKeeping && (database.IsCommitDue
        || _uncommittedBytes >= BlobPacks.PackBytesMax || _uncommittedDeletions >= UncommittedDeletionsMax);

    public void Add(int number, BlobPack pack)
        => (_packs[number], _marks[pack]) = (pack, new PackMark { Number = number });

    /// <summary>Indexes what the added packs have beyond the mark, or everything if they do not match it.</summary>
    public void Load()
    {
        var (hadFile, isResumed) = (database.HasFile, TryResume());
        if (!isResumed)
            database.Clear();
        var newest = _packs.Values.LastOrDefault();
        foreach (var pack in _packs.Values)
        {
            foreach (var (hash, place, givenMs) in pack.Scan(isTail: pack == newest, from: _marks[pack].End))
            {
                if (givenMs == 0) Pass(hash, place);
                else Put(hash, new PackedBlob(place, givenMs));
            }
        }
        WasRebuilt = !isResumed && (hadFile || IsWorthKeeping);
    }

    public PackedBlob? Find(Bytes32 hash)
    {
        var found = Repairing(() => BlobOf(_rows.FindRow<Row>(hash.ToArray())));
        if (found is not { Place: var place } || place.Offset >= _resumedAt.GetValueOrDefault(place.Pack)
            || MayBeLive(hash, place))
            return found;
        Remove(hash);
        return null;
    }

    /// <summary>The blobs whose hash begins with this byte.</summary>
    public List<(Bytes32 Hash, PackedBlob Blob)> List(byte first) => Repairing(() => _rows.ScanRows<Row>([first])
        .Where(entry => _packs.ContainsKey(entry.Row.Pack))
        .Select(entry => (new Bytes32(entry.Key), BlobOf(entry.Row)!.Value)).ToList());

    /// <summary>Records a blob's location. Its timestamp never decreases.</summary>
    /// <returns>The previous location.</returns>
    public BlobLocation? Put(Bytes32 hash, PackedBlob blob)
    {
        var before = Repairing(() => Write(hash, blob));
        Pass(hash, blob.Place);
        return before;
    }

    /// <summary>Makes the index agree with a record of a pack.</summary>
    /// <returns>Null if the record is deleted or superseded.</returns>
    public PackedBlob? Reconcile(Bytes32 hash, PackedBlob record)
    {
        if (Find(hash) is { } known && (known.Place == record.Place || MayBeLive(hash, known.Place)))
            return known.Place == record.Place ? known : null;
        if (record.GivenMs == 0 || !MayBeLive(hash, record.Place))
            return null;
        Put(hash, record);
        return record;
    }

    public BlobLocation? Remove(Bytes32 hash)
    {
        var place = Repairing(() => Tally(_rows.RemoveRow<Row>(hash.ToArray()), -1));
        _uncommittedDeletions += place is null ? 0 : 1;
        return place;
    }

    /// <summary>Forgets a pack without live blobs.</summary>
    public void Remove(BlobPack pack)
    {
        _resumedAt.Remove(pack);
        if (_marks.Remove(pack, out var mark))
            _packs.Remove(mark.Number);
    }

    /// <summary>All indexed records must be synced.</summary>
    public void Commit() => Repairing(() =>
    {
        PackMark[] marks = [.. _packs.Values.Select(pack
            => _marks[pack] with { LiveBytes = pack.LiveBytes, File = FileVersion.Of(pack.Path) })];
        database.Commit(MemoryMarshal.AsBytes(marks.AsSpan()).ToArray());
        return _uncommittedBytes = _uncommittedDeletions = 0;
    });

    public void Close() => database.Close();

    static bool MayBeLive(Bytes32 hash, BlobLocation place)
    {
        try
        {
            return place.Pack.HeaderAt(place.Offset) is { GivenMs: not 0 } header && header.Hash == hash;
        }
        catch (IOException)
        {
            // Reading the blob will report the error.
            return true;
        }
    }

    bool TryResume()
    {
        var marks = MemoryMarshal.Cast<byte, PackMark>(database.Mark.AsSpan()).ToArray();
        if (database.Mark is null
            || !marks.All(mark => _packs.TryGetValue(mark.Number, out var pack) && mark.IsContinuedBy(pack)))
            return false;
        foreach (var mark in marks)
        {
            var pack = _packs[mark.Number];
            (_marks[pack], _resumedAt[pack], pack.LiveBytes) = (mark, mark.End, mark.LiveBytes);
        }
        return true;
    }

    T Repairing<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (IndexDamagedException)
        {
            Rebuild();
            return work();
        }
    }

    void Rebuild()
    {
        database.Clear();
        _resumedAt.Clear();
        foreach (var pack in _packs.Values)
        {
            pack.LiveBytes = 0;
            foreach (var record in pack.RecordsBefore(_marks[pack].End).Where(static record => record.GivenMs != 0))
                Write(record.Hash, new PackedBlob(record.Place, record.GivenMs));
        }
    }

    void Pass(Bytes32 hash, BlobLocation place)
    {
        var mark = _marks[place.Pack];
        if (place.Offset < mark.End)
            return;
        _marks[place.Pack] = mark with { End = place.Offset + place.RecordBytes, LastAt = place.Offset, Last = hash };
        _uncommittedBytes += place.RecordBytes;
    }

    BlobLocation? Write(Bytes32 hash, PackedBlob blob)
    {
        var row = new Row(blob.GivenMs, blob.Place.Offset, blob.Place.Length, _marks[blob.Place.Pack].Number);
        var before = _rows.PutRow(hash.ToArray(), row);
        if (before?.GivenMs > row.GivenMs)
            _rows.PutRow(hash.ToArray(), row with { GivenMs = before.Value.GivenMs });
        Tally(row, 1);
        return Tally(before, -1);
    }

    BlobLocation? Tally(Row? row, int sign)
    {
        if (BlobOf(row) is not { Place: var place })
            return null;
        place.Pack.LiveBytes += sign * place.RecordBytes;
        _bytes.Value += sign * place.Length;
        return place;
    }

    PackedBlob? BlobOf(Row? found) => found is { } row && _packs.TryGetValue(row.Pack, out var pack)
        ? new PackedBlob(new BlobLocation(pack, row.Offset, row.Length), row.GivenMs)
        : null;

    readonly record struct Row(long GivenMs, long Offset, int Length, int Pack);

    /// <param name="End">The end of the last indexed record.</param>
    /// <param name="LastAt">That record's offset.</param>
    /// <param name="Last">That record's hash.</param>
    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    readonly record struct PackMark(long End, long LastAt, Bytes32 Last, long LiveBytes, FileVersion File, int Number)
    {
        public bool IsContinuedBy(BlobPack pack) => FileVersion.Of(pack.Path) is var now
            && now.Identity == File.Identity && now.Modified >= File.Modified && now.Length >= End
            && (End == 0 || pack.HeaderAt(LastAt)?.Hash == Last);
    }
}
