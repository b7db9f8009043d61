using QuilActors.Protocols.Os.Table;

namespace QuilActors.Protocols.Raft;

/// <summary>An inner node of the row tree. It always stays in memory.</summary>
sealed class RowBranch : RowNode
{
    const int ChildrenMax = 32;

    readonly RowNode[] _children;

    RowBranch(RowNode[] children)
    {
        (_children, FirstKey) = (children, children[0].FirstKey);
        foreach (var child in children)
        {
            Count += child.Count;
            Bytes += child.Bytes;
            DirtyBytes += child.DirtyBytes;
        }
    }

    /// <summary>The lowest node that covers these siblings; null if there are none.</summary>
    public static RowNode? RootOf(RowNode[] nodes) => nodes switch
    {
        [] => null,
        [RowBranch { _children.Length: 1 } branch] => RootOf(branch._children),
        [var only] => only,
        _ => new RowBranch(nodes),
    };

    /// <summary>The subtrees just above the leaves.</summary>
    public static IEnumerable<RowNode> SectionsOf(RowNode node)
        => node is RowBranch { _children: [RowBranch, ..] children } ? children.SelectMany(SectionsOf) : [node];

    public override RowNode[] With(Row change)
    {
        var at = IndexOf(change.Key);
        var (changed, from, to) = (_children[at].With(change), at, at + 1);
        if (changed is [var shrunk] && shrunk.Bytes < _children[at].Bytes)
        {
            if (from > 0 && _children[from - 1].TryMerge(shrunk) is { } withPrevious)
                (changed[0], from) = (withPrevious, from - 1);
            else if (to < _children.Length && shrunk.TryMerge(_children[to]) is { } withNext)
                (changed[0], to) = (withNext, to + 1);
        }
        RowNode[] children = [.. _children.AsSpan(0, from), .. changed, .. _children.AsSpan(to)];
        var half = children.Length / 2;
        return children.Length switch
        {
            0 => [],
            <= ChildrenMax => [new RowBranch(children)],
            _ => [new RowBranch(children[..half]), new RowBranch(children[half..])],
        };
    }

    public override RowNode? TryMerge(RowNode next)
        => next is RowBranch other && _children.Length + other._children.Length <= ChildrenMax / 2
            ? new RowBranch([.. _children, .. other._children]) : null;

    public override byte[]? Find(string key) => _children[IndexOf(key)].Find(key);

    public override int CountBefore(string key)
    {
        var at = IndexOf(key);
        var count = _children[at].CountBefore(key);
        foreach (var child in _children.AsSpan(0, at))
            count += child.Count;
        return count;
    }

    public override long BytesBefore(string key)
    {
        var at = IndexOf(key);
        var bytes = _children[at].BytesBefore(key);
        foreach (var child in _children.AsSpan(0, at))
            bytes += child.Bytes;
        return bytes;
    }

    public override (RowLeaf Leaf, int Offset) LeafAt(int offset)
    {
        var at = 0;
        for (; offset >= _children[at].Count; at++)
            offset -= _children[at].Count;
        return _children[at].LeafAt(offset);
    }

    public override bool TryPageOut()
    {
        var isDone = Array.TrueForAll(_children, static child => child.DirtyBytes == 0 || child.TryPageOut());
        DirtyBytes = _children.Sum(static child => child.DirtyBytes);
        return isDone;
    }

    /// <summary>The last child that begins at or before the key, or else the first.</summary>
    int IndexOf(string key)
    {
        var (low, high) = (0, _children.Length - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (string.CompareOrdinal(_children[middle].FirstKey, key) <= 0)
                low = middle;
            else
                high = middle - 1;
        }
        return low;
    }
}
