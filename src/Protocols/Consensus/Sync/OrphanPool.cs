using System.Security.Cryptography;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Frames whose parent is not known yet, indexed by parent. When it is full, the oldest is dropped.</summary>
/// <param name="framesMax">The maximum number of frames.</param>
/// <param name="bytesMax">Their maximum total size.</param>
sealed class OrphanPool(
    int framesMax = ConsensusLimits.OrphansMax, long bytesMax = ConsensusLimits.OrphanBytesMax)
{
    readonly Dictionary<Bytes32, List<Orphan>> _byParent = [];
    readonly LinkedList<Orphan> _order = [];
    readonly HashSet<Bytes32> _known = [];

    public int Count => _order.Count;

    public long Bytes { get; private set; }

    /// <summary>Adds a frame. A duplicate is ignored.</summary>
    /// <param name="sizeBytes">The size of its encoding.</param>
    public void Add(Frame frame, int sizeBytes)
    {
        // Hash all bytes: the signature cannot be checked yet, and a bad copy must not keep the true frame out.
        var hash = new Bytes32(SHA256.HashData(Canonical.ToArray(frame)));
        if (sizeBytes > bytesMax || !_known.Add(hash))
            return;
        var orphan = new Orphan(frame, hash, sizeBytes);
        if (!_byParent.TryGetValue(frame.Header.ParentSelector, out var siblings))
            _byParent[frame.Header.ParentSelector] = siblings = [];
        siblings.Add(orphan);
        _order.AddLast(orphan);
        Bytes += sizeBytes;
        while (_order.Count > framesMax || Bytes > bytesMax)
            Remove(_order.First!.Value);
    }

    /// <summary>Removes and returns the children of this parent, in order of arrival.</summary>
    public IReadOnlyList<Frame> Take(Bytes32 parent)
    {
        if (!_byParent.TryGetValue(parent, out var waiting))
            return [];
        var frames = waiting.ToArray();
        foreach (var orphan in frames)
            Remove(orphan);
        return [.. frames.Select(orphan => orphan.Frame)];
    }

    /// <summary>One chain of frames that claim to descend from this one, oldest first. Nothing is verified, so it may
    /// be endless.</summary>
    internal IEnumerable<FrameHeader> Successors(Bytes32 selector)
    {
        while (_byParent.TryGetValue(selector, out var children))
        {
            var header = children[0].Frame.Header;
            yield return header;
            selector = header.Selector();
        }
    }

    /// <summary>Drops frames that are too far behind the head.</summary>
    public void Forget(ulong headNumber)
    {
        foreach (var orphan in _order.Where(orphan =>
            orphan.Frame.Header.Number + ConsensusLimits.OrphanHorizonFrames < headNumber).ToArray())
            Remove(orphan);
    }

    void Remove(Orphan orphan)
    {
        _order.Remove(orphan);
        _known.Remove(orphan.Hash);
        Bytes -= orphan.SizeBytes;
        var parent = orphan.Frame.Header.ParentSelector;
        _byParent[parent].Remove(orphan);
        if (_byParent[parent].Count == 0)
            _byParent.Remove(parent);
    }

    sealed record Orphan(Frame Frame, Bytes32 Hash, int SizeBytes);
}
