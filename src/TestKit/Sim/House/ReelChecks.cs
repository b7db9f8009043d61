using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Checks fork choice (I3 and I4): the head is the best descendant of the justified frame regardless of
/// arrival order, and never abandons a final frame. Each new frame is compared with the head; all frames are compared
/// only after a reorg.</summary>
sealed class ReelChecks
{
    public const string HeadIsBest = "head-is-best", FinalStays = "final-stays";

    readonly World _world;
    readonly Dictionary<SimNode, ObservedReel> _lines = [];
    readonly Dictionary<ulong, Bytes32> _final = [];

    public ReelChecks(World world)
    {
        _world = world;
        world.On<AnchorHead>((_, held) => _final.TryAdd(held.Final.Number, held.Final.Selector));
        world.On<AppendFrame>((node, append) =>
        {
            if (_lines.TryGetValue(node, out var line) && line.IsAnchored)
                Compare(node, line, append.Node);
        });
    }

    /// <summary>A frame that a node holds.</summary>
    public FrameNode? Find(SimNode node, Bytes32 selector) => _lines.GetValueOrDefault(node)?.Reel.Find(selector);

    /// <summary>The checkpoint of this number, if some node's votes made it the newest final one.</summary>
    public Bytes32? FinalAt(ulong number) => _final.TryGetValue(number, out var selector) ? selector : null;

    /// <summary>Forgets the final frames above this number.</summary>
    public void Rewind(ulong frame)
    {
        _lines.Clear();
        foreach (var number in _final.Keys.Where(number => number > frame).ToList())
            _final.Remove(number);
    }

    /// <summary>Called after each turn of the reel actor.</summary>
    public void Look(SimNode node, TimeReel reel, AnchorHead held)
    {
        if (!_lines.TryGetValue(node, out var line) || line.Reel != reel)
            _lines[node] = line = new ObservedReel(reel, held);
        else if (line.Head == reel.Head && ReferenceEquals(line.Held, held))
            return;
        var hasGrown = line.Head is { } before && line.WasAnchored && reel.OnBranch(before.Number) == before;
        (line.Head, line.Held) = (reel.Head, held);
        line.WasAnchored = line.IsAnchored;
        if (line.Final is { } final && final.Number >= reel.Oldest && !line.Has(final))
            _world.Break(FinalStays, $"{node.Name} left frame {final}, which it knew as final");
        if (line.Has(held.Final))
            line.Final = held.Final;
        if (!line.IsAnchored)
            return;
        if (held.Justified.Number >= reel.Oldest && !line.Has(held.Justified))
            _world.Break(HeadIsBest, $"{node.Name}: the head does not descend from justified frame {held.Justified}");
        foreach (var frame in hasGrown ? [] : reel.Frames)
            Compare(node, line, frame);
    }

    void Compare(SimNode node, ObservedReel line, FrameNode frame)
    {
        var (reel, head) = (line.Reel, line.Reel.Head);
        if ((frame.CumulativeWork, head.Selector).CompareTo((head.CumulativeWork, frame.Selector)) <= 0)
            return;
        var (above, justified) = (reel.Find(frame.Selector), line.Held.Justified);
        while (above is not null && above.Number > Math.Max(justified.Number, reel.Oldest))
            above = reel.Find(above.Header.ParentSelector);
        if (above is not null && (above.Selector == justified.Selector || justified.Number < reel.Oldest))
            _world.Break(HeadIsBest, $"{node.Name}: frame {frame.Number} {frame.Selector.ToShortString()} is better "
                + $"than the head, {head.Number} {head.Selector.ToShortString()}");
    }

    sealed class ObservedReel(TimeReel reel, AnchorHead held)
    {
        public TimeReel Reel => reel;

        public AnchorHead Held { get; set; } = held;

        public FrameNode? Head { get; set; }

        /// <summary>The newest final frame that was on the head's branch.</summary>
        public Checkpoint? Final { get; set; }

        /// <summary>False while the node knows of a justified frame that has not come yet.</summary>
        public bool IsAnchored => Held.Justified.Number < reel.Oldest || reel.Find(Held.Justified.Selector) is not null;

        public bool WasAnchored { get; set; }

        public bool Has(Checkpoint at) => reel.OnBranch(at.Number)?.Selector == at.Selector;
    }
}
