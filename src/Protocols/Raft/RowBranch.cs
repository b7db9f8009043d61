using System.Runtime.InteropServices;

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

    /// <summary>The lowest node that covers these siblings; null if there are none. It changes the list.</summary>
    public static RowNode? RootOf(List<RowNode> nodes)
    {
        while (nodes.Count > 1)
            Group(nodes, 0);
        var root = nodes is [var only] ? only : null;
        while (root is RowBranch { _children: [var child] })
            root = child;
        return root;
    }

    /// <summary>The subtrees just above the leaves.</summary>
    public static IEnumerable<RowNode> SectionsOf(RowNode node)
        => node is RowBranch { _children: [RowBranch, ..] children } ? children.SelectMany(SectionsOf) : [node];

    public override void Apply(ReadOnlySpan<Row> changes, List<RowNode> result)
    {
        var (start, next) = (result.Count, 0);
        while (!changes.IsEmpty)
        {
            var at = IndexOf(changes[0].Key);
            var count = at + 1 < _children.Length ? Seek(changes, _children[at + 1].FirstKey).At : changes.Length;
            result.AddRange(_children.AsSpan(next..at));
            var before = result.Count;
            _children[at].Apply(changes[..count], result);
            changes = changes[count..];
            next = at + 1;
            if (result.Count != before + 1 || result[^1].Bytes >= _children[at].Bytes)
                continue;
            if (before > start && result[^2].TryMerge(result[^1]) is { } withPrevious)
            {
                result.RemoveAt(before);
                result[^1] = withPrevious;
            }
            else if (next < _children.Length && (changes.IsEmpty || IndexOf(changes[0].Key) > next)
                && result[^1].TryMerge(_children[next]) is { } withNext)
                (result[^1], next) = (withNext, next + 1);
        }
        result.AddRange(_children.AsSpan(next));
        Group(result, start);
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

    /// <summary>Replaces the nodes from an index on with the fewest parents, of equal sizes.</summary>
    static void Group(List<RowNode> nodes, int start)
    {
        var siblings = CollectionsMarshal.AsSpan(nodes)[start..];
        var parents = (siblings.Length + ChildrenMax - 1) / ChildrenMax;
        for (var made = 0; made < parents; made++)
        {
            var count = siblings.Length / (parents - made);
            nodes[start + made] = new RowBranch([.. siblings[..count]]);
            siblings = siblings[count..];
        }
        CollectionsMarshal.SetCount(nodes, start + parents);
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
