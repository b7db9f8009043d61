using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Whether a shard references a blob. Across shards the largest value wins.</summary>
public enum BlobStanding : byte
{
    /// <summary>No atom is known to have referenced it.</summary>
    Unknown,

    /// <summary>Its atom was removed, and no challenge asks for it any more.</summary>
    Gone,

    /// <summary>It must stay.</summary>
    Held,
}

/// <summary>Tracks the blobs that a shard still needs, for garbage collection. The blob of a removed atom is still part
/// of the last committed entry, and provers may be challenged on it. It is kept until an entry without it is committed,
/// and for a few more frames in case of a reorganisation.</summary>
/// <param name="state">The shard's state. Changes are applied to it before they are reported here.</param>
/// <param name="rules">Maps atoms to their blobs.</param>
/// <param name="isCommitted">Whether a chain commits the shard's entries; if not, there are no challenges.</param>
public sealed class BlobHolds(ShardState state, ISchemaRules rules, bool isCommitted)
{
    /// <summary>The number of frames after which a committed shard entry counts as permanent.</summary>
    internal const ulong SettledFrames = 4;

    const ulong AskedFrames = 120;

    readonly BlobReferenceIndex _names = new(state, rules);
    readonly HashSet<Bytes32> _leaving = [];
    readonly List<Group> _groups = [];
    readonly List<(ulong? Frame, VersionVector Cut)> _committed = [];
    readonly Queue<Bytes32> _released = new();
    readonly Queue<(ulong Frame, Bytes32 Hash)> _forgotten = new();
    readonly HashSet<Bytes32> _gone = [];
    bool _leftovers;
    bool _hasEntry;

    /// <summary>Reads and clears the flag that requests a sweep: blobs removed before the shard restarted are no longer
    /// needed, and some may still be stored.</summary>
    public bool TakeLeftovers()
    {
        var had = _leftovers;
        _leftovers = false;
        return had;
    }

    /// <summary>The state has applied these ops and is now at <paramref name="versions"/>.</summary>
    public void Apply(IEnumerable<Op> ops, VersionVector versions)
    {
        foreach (var op in ops)
        {
            if (op.Body is AddAtom add && rules.BlobOf(add.Content) is { } named)
                _names.Add(named.Hash, op.Key);
            if (op.Body is AddAtom or RemoveAtom && !state.IsAlive(op.Key)
                && state.Find(op.Key)?.Content is { } removed && rules.BlobOf(removed) is { } blob)
                Leave(blob.Hash, versions);
        }
    }

    /// <summary>Records that an atom was purged. Its blob is still reported as Gone for some frames, for the
    /// sweeper.</summary>
    public void Forget(AtomContent content, ulong frame)
    {
        if (rules.BlobOf(content) is not { } blob)
            return;
        _names.Remove(blob.Hash, content.Key);
        _forgotten.Enqueue((frame + AskedFrames, blob.Hash));
        _gone.Add(blob.Hash);
    }

    /// <summary>Called after recovery. Earlier removals were mostly reported before the restart, so they are signalled
    /// by <see cref="TakeLeftovers"/> instead of one by one.</summary>
    public void OnRecovered(VersionVector versions)
    {
        foreach (var removed in _names.AddAll())
            Leave(removed, versions);
        _leftovers = _released.Count > 0;
        _released.Clear();
        _groups.Clear();
        if (_leaving.Count > 0)
            _groups.Add(new Group(versions, [.. _leaving], IsOld: true));
    }

    /// <summary>Sets the cut of the chain's newest entry; empty if the branch has none. Each entry of a branch covers
    /// the earlier ones.</summary>
    public void OnCommitted(VersionVector cut)
    {
        _hasEntry = !cut.IsEmpty;
        if (!_hasEntry)
            return;
        _committed.RemoveAll(entry => !cut.Covers(entry.Cut));
        if (!_committed.Exists(entry => entry.Cut.Equals(cut)))
            _committed.Add((null, cut));
    }

    /// <summary>Called for a new head, after its entries have been reported.</summary>
    public void OnHead(ulong frame)
    {
        while (_forgotten.TryPeek(out var next) && next.Frame <= frame)
            _gone.Remove(_forgotten.Dequeue().Hash);
        if (!_hasEntry)
            _committed.Clear();
        for (var i = 0; i < _committed.Count; i++)
            _committed[i] = (_committed[i].Frame ?? frame, _committed[i].Cut);
        foreach (var (_, cut) in _committed.FindAll(entry => entry.Frame + SettledFrames <= frame))
            Settle(cut);
        _committed.RemoveAll(entry => entry.Frame + SettledFrames <= frame);
    }

    public BlobStanding StandingOf(Bytes32 hash)
        => _leaving.Contains(hash) ? BlobStanding.Held
            : _names.Find(hash) is var named and not BlobStanding.Unknown ? named
            : _gone.Contains(hash) ? BlobStanding.Gone
            : BlobStanding.Unknown;

    /// <summary>The next blob that this shard no longer needs.</summary>
    public bool TryTakeReleased(out Bytes32 hash) => _released.TryDequeue(out hash);

    void Leave(Bytes32 hash, VersionVector versions)
    {
        if (!isCommitted)
        {
            _released.Enqueue(hash);
            return;
        }
        if (!_leaving.Add(hash))
            return;
        if (_groups.Count == 0 || !_groups[^1].Since.Equals(versions))
            _groups.Add(new Group(versions, [], IsOld: false));
        _groups[^1].Hashes.Add(hash);
    }

    void Settle(VersionVector cut)
    {
        foreach (var group in _groups.FindAll(group => cut.Covers(group.Since)))
        {
            _groups.Remove(group);
            _leaving.ExceptWith(group.Hashes);
            _leftovers |= group.IsOld;
            if (!group.IsOld)
                group.Hashes.ForEach(_released.Enqueue);
        }
    }

    sealed record Group(VersionVector Since, List<Bytes32> Hashes, bool IsOld);
}
