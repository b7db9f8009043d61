using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A change of the head: one ordered reorg.</summary>
/// <param name="From">The head before.</param>
/// <param name="To">The head now.</param>
/// <param name="Undone">Frames that left the head's branch, newest first.</param>
/// <param name="Applied">Frames that joined it, oldest first.</param>
sealed record HeadChange(
    FrameNode From, FrameNode To, IReadOnlyList<FrameNode> Undone, IReadOnlyList<FrameNode> Applied)
{
    /// <summary>Number of the newest frame that both branches share.</summary>
    internal ulong Fork => Undone.Count == 0 ? From.Number : Undone[^1].Number - 1;

    /// <summary>The path from one frame to another through their common ancestor; null if that is not among
    /// <paramref name="nodes"/>.</summary>
    public static HeadChange? Between(FrameNode from, FrameNode to, IReadOnlyDictionary<Bytes32, FrameNode> nodes)
    {
        List<FrameNode> undone = [], applied = [];
        FrameNode? left = from, right = to;
        while (left is not null && right is not null && left.Selector != right.Selector)
        {
            if (left.Number >= right.Number)
            {
                undone.Add(left);
                left = nodes.GetValueOrDefault(left.Header.ParentSelector);
            }
            else
            {
                applied.Add(right);
                right = nodes.GetValueOrDefault(right.Header.ParentSelector);
            }
        }
        applied.Reverse();
        return left is null || right is null ? null : new HeadChange(from, to, undone, applied);
    }
}

/// <summary>A branch that is not the head's.</summary>
/// <param name="Fork">Number of its common ancestor with the head.</param>
/// <param name="End">Its last frame.</param>
sealed record OtherBranch(ulong Fork, FrameNode End);

/// <summary>The block tree: all recent valid frames, with the head chosen by <see cref="ForkChoice"/> among the
/// descendants of an anchor (the justified checkpoint). The head does not depend on arrival order or duplicates. Frames
/// more than <paramref name="frames"/> below the head are pruned, with every branch that forked earlier.</summary>
sealed class TimeReel(FrameNode root, int frames = ConsensusLimits.ReelFrames)
{
    readonly Dictionary<Bytes32, FrameNode> _nodes = new() { [root.Selector] = root };
    readonly SortedDictionary<ulong, List<FrameNode>> _byNumber = new() { [root.Number] = [root] };
    readonly Dictionary<ulong, FrameNode> _branch = new() { [root.Number] = root };

    /// <summary>The head is always this frame or a descendant.</summary>
    FrameNode _anchor = root;

    /// <summary>The selector of the next anchor, until its frame arrives.</summary>
    Bytes32? _pendingAnchor;

    public FrameNode Head { get; private set; } = root;

    /// <summary>Number of the oldest frame that is held.</summary>
    public ulong Oldest { get; private set; } = root.Number;

    public int Count => _nodes.Count;

    /// <summary>All frames that are held, by selector.</summary>
    public IReadOnlyDictionary<Bytes32, FrameNode> Snapshot() => new Dictionary<Bytes32, FrameNode>(_nodes);

    /// <summary>All frames that are held, unordered.</summary>
    public IEnumerable<FrameNode> Frames => _nodes.Values;

    public FrameNode? Find(Bytes32 selector) => _nodes.GetValueOrDefault(selector);

    /// <summary>The frame of the head's branch with this number, if it is held.</summary>
    public FrameNode? OnBranch(ulong number) => _branch.GetValueOrDefault(number);

    /// <summary>Whether a frame of a branch that diverged before <see cref="Oldest"/> beats the local frame with the
    /// same number.</summary>
    public bool GivesWayTo(FrameNode other) => OnBranch(other.Number) is { } own && own.Selector != other.Selector
        && ForkChoice.IsBetter(other, own);

    /// <summary>Requests of the frames of the head's branch that are held and have a higher number.</summary>
    public IEnumerable<Request> RequestsAbove(ulong number) => _branch.Values.Where(node => node.Number > number)
        .OrderBy(node => node.Number).SelectMany(node => node.Frame.Body.Requests);

    /// <summary>The branches other than the head's, unordered.</summary>
    public IEnumerable<OtherBranch> OtherBranches()
    {
        var parents = _nodes.Values.Select(node => node.Header.ParentSelector).ToHashSet();
        foreach (var end in _nodes.Values.Where(
            node => node != OnBranch(node.Number) && !parents.Contains(node.Selector)))
        {
            var fork = end;
            while (fork is not null && fork != OnBranch(fork.Number))
                fork = Find(fork.Header.ParentSelector);
            if (fork is not null)
                yield return new OtherBranch(fork.Number, end);
        }
    }

    /// <summary>Adds a valid frame whose parent is held.</summary>
    /// <returns>The change of the head, or null when it stays.</returns>
    public HeadChange? Insert(FrameNode node)
    {
        if (!Add(node))
            return null;
        if (node.Selector == _pendingAnchor)
            return HoldTo(node.Selector);
        return ForkChoice.IsBetter(node, Head) && DescendsFromAnchor(node) ? MoveTo(node) : null;
    }

    /// <summary>Adds a frame without running the fork choice.</summary>
    /// <returns>False if it was already held.</returns>
    public bool Add(FrameNode node)
    {
        if (!_nodes.TryAdd(node.Selector, node))
            return false;
        Invariant.Require(_nodes.ContainsKey(node.Header.ParentSelector), "a frame joins the reel after its parent");
        if (!_byNumber.TryGetValue(node.Number, out var sameNumber))
            _byNumber[node.Number] = sameNumber = [];
        sameNumber.Add(node);
        return true;
    }

    /// <summary>Makes a frame that is held the head.</summary>
    public HeadChange MoveTo(FrameNode node)
    {
        var change = ChangeTo(node);
        Prune();
        return change;
    }

    /// <summary>Sets the anchor: the head stays on this frame's branch, however heavy another one is. An unknown frame
    /// becomes the anchor when it arrives.</summary>
    /// <param name="final">The anchor until then, since a freshly recovered reel has none but its root.</param>
    /// <returns>The change of the head, or null when it stays.</returns>
    public HeadChange? HoldTo(Bytes32 selector, Bytes32 final = default)
    {
        _pendingAnchor = null;
        if (Find(selector) is not { } anchor)
        {
            _pendingAnchor = selector;
            if (Find(final) is not { } older || older.Number <= _anchor.Number)
                return null;
            anchor = older;
        }
        _anchor = anchor;
        return OnBranch(anchor.Number) == anchor ? null : MoveTo(BestDescendant(anchor));
    }

    /// <summary>Whether the first frame may be an ancestor of the second: false only if both are held and it is
    /// not.</summary>
    public bool MayLead(Bytes32 from, Bytes32 to)
    {
        if (Find(from) is not { } first || Find(to) is not { } node)
            return true;
        while (node.Number > first.Number)
            node = _nodes[node.Header.ParentSelector];
        return node == first;
    }

    /// <summary>Another frame of the same prover on the same parent.</summary>
    public FrameNode? TwinOf(FrameNode node) => _byNumber.GetValueOrDefault(node.Number)?.Find(other
        => other != node && Evidence.AreTwins(other.Header, node.Header));

    bool DescendsFromAnchor(FrameNode node)
    {
        // Every held frame descends from the oldest one, which descends from any older anchor.
        while (node.Number > _anchor.Number && node.Number > Oldest)
        {
            if (OnBranch(node.Number) == node)
                return true;
            node = _nodes[node.Header.ParentSelector];
        }
        return node.Number > _anchor.Number || node == _anchor;
    }

    FrameNode BestDescendant(FrameNode anchor)
    {
        var best = anchor;
        var behind = new HashSet<Bytes32> { anchor.Selector };
        foreach (var node in _byNumber.Where(pair => pair.Key > anchor.Number).SelectMany(pair => pair.Value)
            .Where(node => behind.Contains(node.Header.ParentSelector)))
        {
            behind.Add(node.Selector);
            if (ForkChoice.IsBetter(node, best))
                best = node;
        }
        return best;
    }

    HeadChange ChangeTo(FrameNode node)
    {
        var from = Head;
        var applied = new List<FrameNode>();
        var fork = node;
        while (OnBranch(fork.Number) is not { } known || known.Selector != fork.Selector)
        {
            applied.Add(fork);
            fork = _nodes[fork.Header.ParentSelector];
        }
        var undone = new List<FrameNode>();
        for (var number = from.Number; number > fork.Number; number--)
        {
            undone.Add(_branch[number]);
            _branch.Remove(number);
        }
        applied.Reverse();
        foreach (var frame in applied)
            _branch[frame.Number] = frame;
        Head = node;
        return new HeadChange(from, node, undone, applied);
    }

    void Prune()
    {
        if (Head.Number < (ulong)frames || Head.Number - (ulong)frames <= Oldest)
            return;
        Oldest = Head.Number - (ulong)frames;
        foreach (var number in _byNumber.Keys.TakeWhile(number => number < Oldest).ToArray())
        {
            foreach (var node in _byNumber[number])
                _nodes.Remove(node.Selector);
            _byNumber.Remove(number);
            _branch.Remove(number);
        }
        // Branches that forked before the oldest frame could never be walked back to it.
        foreach (var (number, nodes) in _byNumber)
        {
            var lost = nodes.RemoveAll(node => number == Oldest
                ? node != _branch[number] && _nodes.Remove(node.Selector)
                : !_nodes.ContainsKey(node.Header.ParentSelector) && _nodes.Remove(node.Selector));
            if (lost == 0)
                break;
        }
    }
}
