using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>The newest log entries, by the index that precedes them. Older ones that a follower still needs overflow
/// into pages, so that it can finish a long snapshot, or return from a restart without one.</summary>
sealed class RaftTail(RowPager? pager)
{
    /// <summary>The most entries that one append removes from the overflow individually.</summary>
    const int TrimStep = 64;

    readonly Dictionary<long, RaftEntry> _recent = [];
    Rows _overflow = Rows.EmptyWith(pager);
    long _end, _recentBytes;

    /// <summary>The lowest index from which a follower can continue.</summary>
    public long Start => RecentStart - _overflow.Count;

    /// <summary>The same without the overflow.</summary>
    public long RecentStart => _end - _recent.Count;

    /// <param name="keep">The lowest index that a follower needs, and the limit of the overflow.</param>
    public void Add(RaftEntry entry, (long From, long BytesMax) keep = default)
    {
        (_recent[entry.Previous.Index], _end) = (entry, entry.Position.Index);
        _recentBytes += entry.Bytes;
        while (_recentBytes > TableLimits.TailBytesMax && _recent.Remove(RecentStart, out var oldest))
        {
            _recentBytes -= oldest.Bytes;
            _overflow = oldest.Previous.Index >= keep.From && _overflow.Bytes < keep.BytesMax && _overflow.TryTrim()
                ? _overflow.With(new Row(KeyOf(oldest.Previous.Index), Fields.Join(oldest.Write)))
                : Rows.EmptyWith(pager);
        }
        for (var step = 0; step < TrimStep && _overflow.Count > 0 && Start < keep.From; step++)
            _overflow = _overflow.With(new Row(KeyOf(Start), null));
    }

    /// <summary>As many as fit into a message; null if no entry follows this position.</summary>
    public List<RaftEntry>? After(Position held)
    {
        if (held.Index < Start || held.Index >= _end)
            return null;
        var entries = TableLimits.OnePart(From(held.Index), static entry => entry.Bytes);
        return entries[0].Previous == held ? entries : null;
    }

    IEnumerable<RaftEntry> From(long index)
    {
        for (; index < _end; index++)
            yield return _recent.GetValueOrDefault(index) ?? Fields.Split(_overflow[KeyOf(index)], RaftEntry.Read);
    }

    string KeyOf(long index) => $"{pager?.Prefix}{index:x16}";
}
