using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Admin;

/// <summary>Caches the last hour's rewards by frame, so that the full history is fetched only at startup and after a
/// gap.</summary>
sealed class RecentRewardsCache
{
    /// <summary>An hour of one frame per second.</summary>
    public const int FramesMax = 3600;

    static readonly TimeSpan _hour = TimeSpan.FromHours(1);

    readonly SortedDictionary<ulong, FrameRewardEntry> _frames = [];

    /// <summary>Whether the cached entries have no gaps.</summary>
    bool _isWhole;

    /// <summary>Entries to ask for: all of them, or the newest.</summary>
    public int Missing(int newest) => _isWhole ? newest : FramesMax;

    /// <summary>Merges entries, replacing those of known frames. If the first entry does not match the cache, entries
    /// for reverted frames may have been missed, so the next request fetches everything.</summary>
    public void Take(IReadOnlyList<FrameRewardEntry> entries)
    {
        if (entries.Count == 0)
            return;
        if (!_isWhole)
            _frames.Clear();
        _isWhole = !_isWhole || (_frames.TryGetValue(entries[0].Frame, out var known) && IsSame(known, entries[0]));
        foreach (var entry in entries)
            _frames[entry.Frame] = entry;
        while (_frames.Count > FramesMax)
            _frames.Remove(_frames.First().Key);
    }

    /// <summary>Ignores finality, which may have changed since the entry was cached.</summary>
    static bool IsSame(FrameRewardEntry known, FrameRewardEntry entry)
        => known.Selector == entry.Selector && known.IsReverted == entry.IsReverted;

    public UInt128 Sum(Instant now)
    {
        var since = (now - _hour).UnixMilliseconds;
        var sum = UInt128.Zero;
        foreach (var entry in _frames.Values)
        {
            if (entry.TimestampMs >= since && !entry.IsReverted)
                sum += entry.Units;
        }
        return sum;
    }
}
