using System.Runtime.InteropServices;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Blobs;

readonly record struct SegmentPlace(int Segment, int Slot);

[StructLayout(LayoutKind.Sequential, Pack = 1)]
readonly record struct SegmentRow(long GivenMs, SegmentPlace Place, int Length);

/// <summary>Maps the hashes of full blocks to their slots. It records the version of each segment, so a start reads
/// only the tables of those that have changed. Not thread-safe.</summary>
sealed class SegmentIndex(IndexDatabase database, Func<int, string> pathOf)
{
    const int ChangedSegmentsMax = 64;

    /// <summary>A file that was written this recently could change again without getting a new time.</summary>
    static readonly TimeSpan TimeResolution = TimeSpan.FromSeconds(3);

    readonly OrderedIndex _blocks = database.Table("blocks"), _slots = database.Table("slots");
    readonly OrderedIndex _segments = database.Table("segments");
    readonly IndexCounter _bytes = database.Counter("bytes");
    readonly HashSet<int> _changed = [];
    int _changedAtCommit;

    public (long Blobs, long Bytes) Totals => (_blocks.Count, _bytes.Value);

    public bool HasFile => database.HasFile;

    public bool IsCommitDue => database.IsCommitDue || _changed.Count >= _changedAtCommit + ChangedSegmentsMax;

    public SegmentRow? Find(Bytes32 hash) => _blocks.FindRow<SegmentRow>(hash.ToArray());

    public IEnumerable<(Bytes32 Hash, SegmentRow Row)> List(byte first)
        => _blocks.ScanRows<SegmentRow>([first]).Select(static one => (new Bytes32(one.Key), one.Row));

    /// <returns>The row that it replaces.</returns>
    public SegmentRow? Put(Bytes32 hash, SegmentRow row)
    {
        var before = Remove(hash);
        _blocks.PutRow(hash.ToArray(), row);
        _slots.PutRow(KeyOf(row.Place), hash);
        _bytes.Value += row.Length;
        OnChanged(row.Place.Segment);
        return before;
    }

    public SegmentRow? Remove(Bytes32 hash)
    {
        if (_blocks.RemoveRow<SegmentRow>(hash.ToArray()) is not { } row)
            return null;
        _slots.Remove(KeyOf(row.Place));
        _bytes.Value -= row.Length;
        OnChanged(row.Place.Segment);
        return row;
    }

    public void OnChanged(int segment) => _changed.Add(segment);

    /// <summary>Forgets the blocks of the segments that have changed since the last commit.</summary>
    /// <param name="usedSlots">Receives the other segments.</param>
    /// <returns>Whether all files are still there, and none is shorter or older.</returns>
    public bool Resume(Dictionary<int, int> usedSlots)
    {
        var isComplete = true;
        foreach (var (key, stored) in _segments.ScanRows<Summary>([]))
        {
            var segment = BitConverter.ToInt32(key);
            var file = FileVersion.Of(pathOf(segment));
            isComplete &= file != default && file.Length >= stored.File.Length && file.Modified >= stored.File.Modified;
            if (file != default && file == stored.File)
            {
                usedSlots[segment] = (int)stored.UsedSlots;
                continue;
            }
            _segments.Remove(key);
            foreach (var (_, hash) in _slots.ScanRows<Bytes32>(key).ToList())
                Remove(hash);
        }
        return isComplete;
    }

    /// <param name="unsettled">Segments that the next start must read in any case.</param>
    public void Commit(Dictionary<int, int> usedSlots, HashSet<int> unsettled)
    {
        var quietSince = (TimeProvider.System.GetUtcNow() - TimeResolution).UtcTicks;
        foreach (var segment in _changed.ToArray())
        {
            var (key, file) = (BitConverter.GetBytes(segment), FileVersion.Of(pathOf(segment)));
            var isSettled = file.Modified < quietSince && !unsettled.Contains(segment);
            if (usedSlots.TryGetValue(segment, out var used))
                _segments.PutRow(key, new Summary(isSettled ? file : default, used));
            else
                _segments.Remove(key);
            if (isSettled)
                _changed.Remove(segment);
        }
        _changedAtCommit = _changed.Count;
        if (database.IsWorthKeeping)
            database.Commit([]);
    }

    public void Clear() => database.Clear();

    public void Close() => database.Close();

    static byte[] KeyOf(SegmentPlace place) => [.. BitConverter.GetBytes(place.Segment), (byte)place.Slot];

    readonly record struct Summary(FileVersion File, long UsedSlots);
}
