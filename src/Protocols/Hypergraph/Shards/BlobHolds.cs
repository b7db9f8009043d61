using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Whether a shard references a blob. Across shards Held wins, and otherwise the largest value.
/// </summary>
enum BlobStanding : byte
{
    /// <summary>No atom is known to have referenced it.</summary>
    Unknown,

    /// <summary>Its atom was removed, and no challenge asks for it any more.</summary>
    Gone,

    /// <summary>It must stay.</summary>
    Held,

    /// <summary>Its atom is alive, but holders keep it, so a local copy may be deleted.</summary>
    Striped,

    /// <summary>Holders keep it, but a local copy stays while challenges may ask for it.</summary>
    Releasing,
}

/// <summary>Tracks the blobs that a shard still needs, for garbage collection. The blob of a removed atom is still part
/// of the last committed entry, and provers may be challenged on it. It is kept until an entry without it is committed,
/// and for a few more frames in case of a reorganisation. So is the blob of an atom marked as striped.</summary>
/// <param name="state">The shard's state. Changes are applied to it before they are reported here.</param>
/// <param name="rules">Maps atoms to their blobs.</param>
/// <param name="isCommitted">Whether a chain commits the shard's entries; if not, there are no challenges.</param>
sealed class BlobHolds(ShardState state, ISchemaRules rules, bool isCommitted)
{
    /// <summary>The number of frames after which a committed shard entry counts as permanent.</summary>
    internal const ulong SettledFrames = 4;

    const ulong AskedFrames = 120;

    /// <summary>The most purged blobs that are remembered. The sweeper has long asked about older ones.</summary>
    const int ForgottenMax = 1 << 16;

    /// <summary>The unused capacity that a collection may keep after a mass deletion.</summary>
    const int SpareMax = 4096;

    readonly BlobReferenceIndex _names = new(state, rules);
    readonly HashSet<Bytes32> _leaving = [], _leavingStriped = [];
    readonly List<Group> _groups = [];
    readonly List<(ulong? Frame, VersionVector Cut)> _committed = [];
    readonly Queue<Bytes32> _released = new();
    readonly Queue<(ulong Frame, Bytes32 Hash)> _forgotten = new();
    readonly HashSet<Bytes32> _gone = [];
    bool _leftovers;
    bool _hasEntry;

    // There may be millions of blobs that were striped before a restart. They are not listed, but all kept until an
    // entry covers these versions.
    VersionVector? _recoveredAt;
    bool _hasKeptStriped;

    /// <summary>The blobs that wait for the first entry after a restart. Their tombstones may be due for a purge.
    /// </summary>
    internal int LeavingSinceRecovery => _recoveredAt is null ? 0 : _leaving.Count;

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
            if (op.Body is AddAtom { Content.TypeIri: not Rdf.Statements.Type } or RemoveAtom
                || StripedMark.IsSetBy(op.Body))
                LeaveIfUnneeded(op.Key, versions);
        }
    }

    /// <summary>Records that an atom was purged. Its blob is still reported as Gone for some frames, for the
    /// sweeper.</summary>
    public void Forget(AtomContent content, ulong frame)
    {
        if (rules.BlobOf(content) is not { } blob)
            return;
        _names.Remove(blob.Hash, content.Key);
        if (_forgotten.Count == ForgottenMax)
            _gone.Remove(_forgotten.Dequeue().Hash);
        _forgotten.Enqueue((frame + AskedFrames, blob.Hash));
        _gone.Add(blob.Hash);
    }

    /// <summary>Called after recovery. Earlier removals were mostly reported before the restart, so they are signalled
    /// by <see cref="TakeLeftovers"/> instead of one by one.</summary>
    public void OnRecovered(VersionVector versions)
    {
        _names.Rebuild();
        LeaveRemoved(versions);
        LeaveToSweep(versions);
    }

    /// <summary>The same for a stored index. Earlier removals are reported again, which costs less than a sweep.
    /// </summary>
    internal void OnResumed(ShardDelta delta, VersionVector versions)
    {
        foreach (var atom in delta.Changed)
            _names.Add(atom);
        LeaveRemoved(versions);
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
    {
        var named = _names.Find(hash);
        if (named != BlobStanding.Held && _leaving.Contains(hash))
            return named.IsStriped() || _leavingStriped.Contains(hash) ? BlobStanding.Releasing : BlobStanding.Held;
        if (named == BlobStanding.Striped && _recoveredAt is not null)
        {
            _hasKeptStriped = true;
            return BlobStanding.Releasing;
        }
        return named == BlobStanding.Unknown && _gone.Contains(hash) ? BlobStanding.Gone : named;
    }

    /// <summary>The next blob that this shard no longer needs.</summary>
    public bool TryTakeReleased(out Bytes32 hash)
    {
        if (_released.TryDequeue(out hash))
            return true;
        if (_released.Capacity > SpareMax)
            _released.TrimExcess();
        return false;
    }

    void LeaveRemoved(VersionVector versions)
    {
        _recoveredAt = isCommitted ? versions : null;
        foreach (var atom in state.Atoms.All(AtomFilter.MayBeGone))
        {
            if (atom is not { IsAlive: false, Content: { } content } || rules.BlobOf(content) is not { } blob)
                continue;
            // The restart may have undone its purge.
            _names.Add(atom);
            Leave(blob.Hash, versions);
        }
    }

    void LeaveToSweep(VersionVector versions)
    {
        _leftovers = _released.Count > 0;
        _released.Clear();
        _groups.Clear();
        if (_leaving.Count > 0)
            _groups.Add(new Group(versions, [.. _leaving], IsOld: true));
    }

    void LeaveIfUnneeded(AtomKey key, VersionVector versions)
    {
        // Nearly all atoms are alive and unmarked, and need not be decoded.
        if (state.Atoms.FindPacked(key) is not { } packed
            || (packed.Traits & (AtomTraits.IsOneRecord | AtomTraits.IsStriped)) == AtomTraits.IsOneRecord)
            return;
        var atom = packed.Read(state.Atoms.Words);
        if ((atom.IsAlive && !atom.IsStriped) || atom.Content is null || rules.BlobOf(atom.Content) is not { } blob)
            return;
        Leave(blob.Hash, versions);
        if (isCommitted && atom.IsStriped)
            _leavingStriped.Add(blob.Hash);
    }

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
        if (_recoveredAt is { } recovered && cut.Covers(recovered))
            (_recoveredAt, _leftovers) = (null, _leftovers || _hasKeptStriped);
        foreach (var group in _groups.FindAll(group => cut.Covers(group.Since)))
        {
            _groups.Remove(group);
            _leaving.ExceptWith(group.Hashes);
            _leavingStriped.ExceptWith(group.Hashes);
            _leftovers |= group.IsOld;
            if (!group.IsOld)
                group.Hashes.ForEach(_released.Enqueue);
        }
        if (_leaving.Capacity > SpareMax + 4 * _leaving.Count)
            _leaving.TrimExcess();
    }

    sealed record Group(VersionVector Since, List<Bytes32> Hashes, bool IsOld);
}
