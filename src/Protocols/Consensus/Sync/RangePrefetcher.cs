using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Prefetches ranges of frames from other peers (helpers) while a <see cref="SyncRun"/> processes an earlier
/// range. The run never waits for a helper: a late range is requested from the primary peer, and its helper is not used
/// again in this run.</summary>
sealed class RangePrefetcher
{
    /// <summary>A range is at most a quarter of the reel, and the primary peer supplies the one after the helpers'.
    /// Helpers on another branch therefore cannot move the head further than a reorg can undo.</summary>
    const int HelpersMax = 3;

    readonly List<Range> _ranges = [];
    readonly HashSet<PeerId> _dropped = [];

    /// <summary>The first frame that a helper was asked for.</summary>
    public ulong? First => _ranges.Count == 0 ? null : _ranges[0].Asked.Question.From;

    /// <summary>Assigns the ranges after the primary peer's, unless some are still outstanding.</summary>
    /// <param name="last">The last frame that is wanted.</param>
    public IReadOnlyList<AskRange> Plan(GetFrames own, ulong last, IEnumerable<KeyValuePair<PeerId, SyncPeer>> others)
    {
        if (_ranges.Count > 0)
            return [];
        var from = own.From + (ulong)own.Count;
        foreach (var (id, peer) in others)
        {
            var upTo = Math.Min(last, from + (ulong)own.Count - 1);
            if (from > last || _ranges.Count == HelpersMax)
                break;
            if (_dropped.Contains(id) || peer.FramesFrom > from || peer.HeadToReach < upTo)
                continue;
            _ranges.Add(new Range(new AskRange(id, own with { From = from, Count = (int)(upTo - from + 1) })));
            from = upTo + 1;
        }
        return [.. _ranges.Select(static range => range.Asked)];
    }

    public void On(RangeAnswered answered)
    {
        var question = answered.Asked.Question;
        if (_ranges.Find(range => range.Asked == answered.Asked) is { } known
            && answered.Reply is FramesReply { Frames: var frames } && frames.Count <= question.Count
            && frames.Zip(frames.Skip(1)).All(static pair
                => pair.Second.Header.ParentSelector == pair.First.Header.Selector()))
            known.Frames = frames;
    }

    /// <summary>The frames that follow the last fetched one, if a helper has delivered them.</summary>
    /// <param name="pulseMax">The primary peer's newest pulse. It must not be penalised for lacking later ones.</param>
    public (PeerId Helper, IReadOnlyList<Frame> Frames)? Take(ulong from, Bytes32 parent, ulong pulseMax)
    {
        while (First <= from)
        {
            var (helper, frames) = (_ranges[0].Asked.Peer, _ranges[0].Frames);
            _ranges.RemoveAt(0);
            if (frames is [var first, ..] && first.Header.ParentSelector == parent
                && frames.All(frame => frame.Header.MasterNumber <= pulseMax))
                return (helper, frames);
            _dropped.Add(helper);
        }
        return null;
    }

    sealed record Range(AskRange Asked)
    {
        public IReadOnlyList<Frame> Frames { get; set; } = [];
    }
}
