using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The ranges of frames that other peers fetch while a <see cref="SyncRun"/> is busy with an earlier one.
/// Nobody waits for such a helper: what is not here at its turn is asked of the run's own peer, and that helper is not
/// asked again in this run.</summary>
sealed class RangesAhead
{
    /// <summary>A range is a quarter of a reel at most, and the run's own peer gives the one behind theirs: helpers on
    /// another branch cannot lead the head further away than a reorg reaches back.</summary>
    const int HelpersMax = 3;

    readonly List<Range> _ranges = [];
    readonly HashSet<PeerId> _dropped = [];

    /// <summary>The first frame that a helper was asked for.</summary>
    public ulong? First => _ranges.Count == 0 ? null : _ranges[0].Asked.Question.From;

    /// <summary>Shares out the ranges behind one, unless some are out already.</summary>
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

    /// <summary>The frames that go on behind the one that was fetched last, if a helper has brought them.</summary>
    /// <param name="pulseMax">The newest pulse of the run's own peer, who is not to be blamed for lacking others.
    /// </param>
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
