using System.Collections;

namespace QuilActors.Protocols.Stripes;

/// <summary>Reduces an export to its differences from the previous recovery point, to whose segments they are appended.
/// Keys are hashes, so even a few changes touch every key range, and no whole segment could be reused.</summary>
sealed class RecoveryIncrement
{
    const int LivePerObsoleteMin = 4;

    readonly List<UInt128> _previous;
    readonly BitArray _isKept;
    readonly long _stored;
    readonly int _segmentBytes;
    RecoverySegment _added = new();
    long _addedBytes, _live, _kept;

    /// <param name="previous">The digests of the previous point's items. The list is sorted in place and kept.</param>
    /// <param name="removed">How many items its segments have removed already.</param>
    public RecoveryIncrement(List<UInt128> previous, long removed, int segmentBytes)
    {
        previous.Sort();
        (_previous, _isKept, _segmentBytes) = (previous, new BitArray(previous.Count), segmentBytes);
        _stored = removed + previous.Count;
    }

    /// <summary>After the whole export: false if so much is obsolete that a full point should free it.</summary>
    public bool IsWorthwhile => LivePerObsoleteMin * (_stored - _kept) <= _live;

    /// <summary>Takes the new items out of a segment of the export.</summary>
    /// <returns>A segment to store, once there are enough of them.</returns>
    public RecoverySegment? Add(RecoverySegment exported)
    {
        _addedBytes += exported.RemoveWhere(TryKeep);
        _added.Add(exported);
        if (_addedBytes < _segmentBytes)
            return null;
        (var full, _added, _addedBytes) = (_added, new RecoverySegment(), 0);
        return full;
    }

    /// <summary>Forgets what was added, for another pass over the export.</summary>
    public void Restart()
    {
        _isKept.SetAll(false);
        (_added, _addedBytes, _live, _kept) = (new RecoverySegment(), 0, 0, 0);
    }

    /// <summary>The remaining new items and the removals, in at least one segment.</summary>
    public IEnumerable<RecoverySegment> End()
    {
        // Of equal digests, only the one that a search finds is marked.
        foreach (var digest in _previous.Where((one, at) => !_isKept[at] && _previous.BinarySearch(one) == at))
        {
            _added.Removed.Add(digest);
            if ((_addedBytes += RecoverySegment.DigestBytes) < _segmentBytes)
                continue;
            yield return _added;
            (_added, _addedBytes) = (new RecoverySegment(), 0);
        }
        yield return _added;
    }

    bool TryKeep(UInt128 digest)
    {
        _live++;
        if (_previous.BinarySearch(digest) is not (>= 0 and var at))
            return false;
        _kept++;
        _isKept[at] = true;
        return true;
    }
}

/// <summary>Applies the removals of a recovery point to its segments, which are read from the newest on.</summary>
sealed class SegmentRemovals
{
    readonly HashSet<UInt128> _removed = [];

    public void Apply(RecoverySegment segment)
    {
        if (_removed.Count > 0)
            segment.RemoveWhere(_removed.Contains);
        _removed.UnionWith(segment.Removed);
    }
}
