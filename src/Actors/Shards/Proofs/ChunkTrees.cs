using Akka.Actor;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Actors.Shards;

/// <summary>Caches a shard's chunk trees for the committed cut, which every challenge needs, and for proposed cuts,
/// which are challenged in the very frame that commits them. A miss is requested from the hasher once per
/// cut.</summary>
sealed class ChunkTrees(IActorRef hasher)
{
    /// <summary>Cuts kept beside the committed one: proposals on their way to the chain, two frames apart or more.
    /// </summary>
    const int CutsMax = 5;

    /// <summary>Blobs in the cuts kept beside the committed one, at 5 bytes each. The newest cut is kept whatever its
    /// size.</summary>
    const int BlobsMax = 1 << 21;

    /// <summary>The most callers that may wait for a tree; further ones get null.</summary>
    const int WaitersMax = 256;

    /// <summary>The most cuts that may wait for the hasher. Each retains the memtable of its time.</summary>
    const int RequestsMax = 4;

    readonly List<(VersionVector Cut, IChunkTree Tree)> _kept = [];
    readonly List<(VersionVector Cut, Action<IChunkTree?> Then)> _waiting = [];
    VersionVector _pinned = VersionVector.Empty;

    /// <summary>Blobs in the content that was hashed last.</summary>
    public int BlobCount => _kept.Count == 0 ? 0 : _kept[^1].Tree.BlobCount;

    public IEnumerable<IChunkTree> Kept => _kept.Select(static kept => kept.Tree).Where(tree => tree.IsAvailable);

    /// <summary>Drops all hashes, unless some are being computed.</summary>
    public bool TryClear()
    {
        if (_waiting.Count == 0)
            _kept.Clear();
        return _waiting.Count == 0;
    }

    /// <summary>Pins the committed cut and evicts the cuts that it covers.</summary>
    public void Pin(VersionVector cut)
    {
        _pinned = cut;
        _kept.RemoveAll(kept => !kept.Cut.Equals(cut) && cut.Covers(kept.Cut));
    }

    /// <summary>Calls back with the hashes, at once or when they are made; with null when that fails.</summary>
    public void With(VersionVector cut, Func<object> request, Action<IChunkTree?> then)
    {
        _kept.RemoveAll(static kept => !kept.Tree.IsAvailable);
        var known = _kept.Find(kept => kept.Cut.Equals(cut)).Tree;
        var ordered = _waiting.Exists(waiter => waiter.Cut.Equals(cut));
        var isBusy = !ordered && _waiting.DistinctBy(static waiter => waiter.Cut).Count() >= RequestsMax;
        if (known is not null || isBusy || _waiting.Count >= WaitersMax)
        {
            then(known);
            return;
        }
        _waiting.Add((cut, then));
        if (!ordered)
            hasher.Tell(request());
    }

    public void OnHashed(ContentHashed message)
    {
        if (message.Tree is { } tree)
        {
            _kept.Add((message.Cut, tree));
            while (IsOverfull())
                _kept.RemoveAt(_kept.FindIndex(kept => !kept.Cut.Equals(_pinned)));
        }
        foreach (var waiter in _waiting.FindAll(waiter => waiter.Cut.Equals(message.Cut)))
        {
            _waiting.Remove(waiter);
            waiter.Then(message.Tree);
        }
    }

    bool IsOverfull()
    {
        var (cuts, blobs) = (0, 0L);
        foreach (var kept in _kept.Where(kept => !kept.Cut.Equals(_pinned)))
        {
            cuts++;
            blobs += kept.Tree.BlobCount;
        }
        return cuts > CutsMax || (cuts > 1 && blobs > BlobsMax);
    }
}
