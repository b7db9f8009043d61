using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The CRDT state of a shard: current records, registers and visibility, updated op by op. The visible set is
/// the least fixpoint of F(X) = {x | alive(x), all members of x's current record in X}. It is maintained with a work
/// queue and a count of distinct invisible members per edge. Applying an op never fails.
///
/// Members in another shard are invisible until <see cref="SetForeign"/> reports them. <see cref="TryTakeWatch"/>
/// returns the foreign atoms that this shard must watch.</summary>
sealed class ShardState
{
    /// <summary>The capacity that an empty change queue may keep. After a start it has held all atoms.</summary>
    const int SpareMax = 4096;

    readonly Func<AtomKey, bool> _isForeign;
    readonly OrderedIndex _watches;
    readonly Queue<AtomKey> _touched = new();
    readonly AtomLinks _links;

    /// <summary>The atoms whose ops have arrived before their record.</summary>
    readonly OrderedIndex _unrecorded;
    byte[]? _lastWatch;

    /// <summary>A state in which every member is in the same shard.</summary>
    public ShardState()
        : this(static _ => false)
    {
    }

    public ShardState(Func<AtomKey, bool> isForeign)
        : this(isForeign, new IndexDatabase())
    {
    }

    internal ShardState(Func<AtomKey, bool> isForeign, IndexDatabase index)
    {
        (_isForeign, Atoms, Index) = (isForeign, AtomMap.Empty(), index);
        (_links, _watches, _unrecorded) = (new AtomLinks(index), index.Table("watches"), index.Table("unrecorded"));
    }

    /// <summary>Holds the shard's derived data.</summary>
    internal IndexDatabase Index { get; }

    /// <summary>While it is off, ops change only <see cref="Atoms"/>. <see cref="Reindex"/> and <see cref="Resume"/>
    /// turn it on.</summary>
    internal bool IsIndexed { get; set; } = true;

    /// <summary>Atoms that are alive: added, and their newest incarnation not removed.</summary>
    public int AliveCount { get; private set; }

    public int VisibleCount { get; private set; }

    /// <summary>Whether changes are queued for <see cref="TryTakeTouched"/>. Off during recovery and while a
    /// snapshot is installed, when every atom would be queued.</summary>
    public bool IsHeard { get; set; } = true;

    /// <summary>Whether installing a snapshot also queues statements, of which there may be millions.</summary>
    public bool AreStatementsHeard { get; set; }

    /// <summary>An immutable map of all atoms, without visibility.</summary>
    public AtomMap Atoms { get; private set; }

    AtomFilter HeardAtoms => AreStatementsHeard ? AtomFilter.All : AtomFilter.NoStatements;

    /// <summary>merge(S, {op}).</summary>
    public void Apply(Op op)
    {
        var before = Find(op.Key);
        var after = before?.With(op) ?? AtomHistory.Of(op);
        if (!ReferenceEquals(before, after))
            Atoms = Atoms.With(op.Key, after);
        if (IsIndexed && (op.Body is AddAtom or RemoveAtom || after.Record is null))
            Refresh(op.Key, before, after);
        Touch(op.Key);
    }

    /// <summary>The same as applying each op. Consecutive new statements, as in a bulk load, are packed once and enter
    /// the trie together.</summary>
    internal void ApplyAll(IReadOnlyList<Op> ops)
    {
        var added = new Dictionary<AtomKey, AtomHistory?>(ops.Count / 2);
        foreach (var op in ops)
        {
            var key = op.Key;
            if (op.Body is SetValue && added.TryGetValue(key, out var statement))
                added[key] = statement!.With(op);
            else if (IsNewStatement(op) && added.TryAdd(key, AtomHistory.Of(op)))
                Touch(key);
            else
            {
                InsertAdded();
                Apply(op);
            }
        }
        InsertAdded();

        void InsertAdded()
        {
            if (added.Count == 0)
                return;
            Atoms = Atoms.With(added);
            Count(added.Count, added.Count);
            added.Clear();
        }
    }

    /// <summary>Replaces all atoms.</summary>
    internal void Begin(AtomMap atoms)
    {
        foreach (var atom in IsHeard ? Atoms.Top.Atoms(Atoms.Words, HeardAtoms) : [])
            Touch(atom.Key);
        Atoms = atoms;
        if (IsIndexed)
            Reindex();
    }

    /// <summary>Computes the visibility and the counts from all atoms.</summary>
    internal void Reindex()
    {
        var unseen = Atoms.Count - Atoms.Top.Counts[HeardAtoms];
        (AliveCount, VisibleCount, IsIndexed) = (unseen, unseen, true);
        _links.Clear();
        _unrecorded.Clear();
        var edges = Index.Table("unlinked");
        foreach (var packed in Atoms.Top.Atoms(Atoms.Words, HeardAtoms))
        {
            // An edge counts as not alive until it is refreshed below.
            if (packed.Key.Kind == AtomKind.Hyperedge)
            {
                edges.Put(packed.Key.ToArray(), []);
                _links[packed.Key] = default;
            }
            else if (packed.Traits.HasFlag(AtomTraits.IsOneRecord) || packed.Read(Atoms.Words).IsAlive)
                Count(alive: 1, visible: 1);
            else if (!packed.Traits.HasFlag(AtomTraits.MayBeGone))
                _unrecorded.Put(packed.Key.ToArray(), []);
            Touch(packed.Key);
        }
        foreach (var edge in edges.Scan([]).Select(static entry => AtomKey.Read(entry.Key)))
            Refresh(edge, null, Find(edge)!);
        edges.Clear();
    }

    /// <summary>Continues from a stored index, reading only the changed and the removed atoms.</summary>
    /// <param name="dangling">The atoms that were alive but invisible then.</param>
    internal void Resume(ShardDelta delta, int dangling)
    {
        (Atoms, AliveCount, VisibleCount, IsIndexed) = (delta.Before, dangling, 0, true);
        foreach (var atom in delta.Changed)
        {
            var before = Find(atom.Key);
            Atoms = Atoms.With(atom.Key, atom);
            Refresh(atom.Key, before, atom);
        }
        Atoms = delta.After;
        // A restart undoes purges, so a stored count of the live atoms would not hold.
        var removed = Atoms.All(AtomFilter.MayBeGone).Count(static atom => !atom.IsAlive);
        var unrecorded = _unrecorded.Scan([]).Select(entry => Find(AtomKey.Read(entry.Key)))
            .Count(static atom => atom is { IsAlive: false } && !atom.Traits.HasFlag(AtomTraits.MayBeGone));
        var uncounted = Atoms.Count - removed - unrecorded - AliveCount;
        Count(uncounted, uncounted);
    }

    /// <summary>Rebases the state on the result of an LSM flush.</summary>
    /// <param name="earlier">The map that was flushed.</param>
    /// <param name="same">Its file-backed equivalent.</param>
    internal void Adopt(AtomMap earlier, AtomMap same) => Atoms = Atoms.Rebase(earlier, same);

    /// <summary>Purges an atom as if it had never existed. Edges that have it as a member remain.</summary>
    public void Forget(AtomKey key)
    {
        if (Find(key) is not { } atom)
            return;
        if (_links.Find(key) is { } linked)
        {
            if (linked.Visible)
                Propagate(key, visible: false);
            foreach (var member in AtomLinks.MembersOf(atom.Content))
            {
                _links.Unlink(member, key);
                if (_links.Find(member)?.Edges == 0 && Atoms.FindPacked(member) is null)
                    _links.Remove(member);
            }
            if (_links[key].Edges is > 0 and var edges) _links[key] = new LinkedAtom(false, false, Edges: edges);
            else _links.Remove(key);
        }
        else if (atom.IsAlive)
        {
            Count(alive: 0, visible: -1);
        }
        Count(alive: atom.IsAlive ? -1 : 0, visible: 0);
        _unrecorded.Remove(key.ToArray());
        Atoms = Atoms.With(key, null);
        Touch(key);
    }

    /// <summary>Sets the visibility of a member that is in another shard. Idempotent.</summary>
    public void SetForeign(AtomKey key, bool visible)
    {
        if (_isForeign(key) && _links.Find(key)?.Visible == !visible)
            Propagate(key, visible);
    }

    /// <summary>The ops of an atom; null if it has none.</summary>
    public AtomHistory? Find(AtomKey key) => Atoms.Find(key);

    public bool IsVisible(AtomKey key) => _links.Find(key)?.Visible ?? IsAlive(key);

    /// <summary>Whether the atom's newest incarnation was added and not removed.</summary>
    public bool IsAlive(AtomKey key)
        => Atoms.FindPacked(key) is { } atom
            && (atom.Traits.HasFlag(AtomTraits.IsOneRecord) || atom.Read(Atoms.Words).IsAlive);

    /// <summary>The current record of an atom, alive or not; null when none was ever added.</summary>
    public Op? CurrentRecord(AtomKey key) => Find(key)?.Record;

    /// <summary>The value of a single-valued register of the atom's newest incarnation.</summary>
    public Value? Get(AtomKey key, Bytes32 propertyId) => Find(key)?.Get(propertyId);

    /// <summary>The present values of a set-valued register, by dot.</summary>
    public IReadOnlyList<Value> GetAll(AtomKey key, Bytes32 propertyId) => Find(key)?.GetAll(propertyId) ?? [];

    /// <summary>Keys of all atoms that have a record, ascending.</summary>
    public IEnumerable<AtomKey> Keys() => Atoms.Atoms
        .Where(atom => atom.Traits.HasFlag(AtomTraits.IsOneRecord) || atom.Read(Atoms.Words).Record is not null)
        .Select(static atom => atom.Key).Order();

    /// <summary>Edges that are alive but invisible: a member is missing, removed or in a cycle.</summary>
    public IEnumerable<AtomKey> Dangling()
        => _links.All.Where(static one => one.Atom is { Alive: true, Visible: false }).Select(static one => one.Key);

    /// <summary>Foreign atoms that edges of this shard have as members, ascending.</summary>
    public IEnumerable<AtomKey> ForeignMembers()
        => _links.All.Where(one => one.Atom.Edges > 0 && _isForeign(one.Key)).Select(static one => one.Key);

    /// <summary>The next foreign atom to watch; each is returned once.</summary>
    public bool TryTakeWatch(out AtomKey key)
    {
        // A scan from the start would pass over all rows that were removed since the last commit.
        var first = _lastWatch = _watches.Count == 0 ? null
            : _watches.Scan([], _lastWatch).Concat(_watches.Scan([])).FirstOrDefault().Key;
        key = first is null ? default : AtomKey.Read(first);
        return first is not null && _watches.Remove(first) is not null;
    }

    /// <summary>Queues a foreign atom for <see cref="TryTakeWatch"/>.</summary>
    internal void Watch(AtomKey key) => _watches.Put(key.ToArray(), []);

    /// <summary>Queues the foreign atoms among some rows of the visibility graph.</summary>
    /// <returns>Where to continue; null at the end.</returns>
    internal AtomKey? WatchAgain(AtomKey? after, int max)
    {
        var rows = _links.After(after).Take(max).ToList();
        foreach (var (key, _) in rows.Where(one => one.Atom.Edges > 0 && _isForeign(one.Key)))
            Watch(key);
        return rows.Count == max ? rows[^1].Key : null;
    }

    /// <summary>The next atom whose record, registers or visibility changed. An atom may come more than once.</summary>
    public bool TryTakeTouched(out AtomKey key)
    {
        if (_touched.TryDequeue(out key))
            return true;
        if (_touched.Capacity > SpareMax)
            _touched.TrimExcess();
        return false;
    }

    // No edge waits for it, so it changes the visibility of nothing else.
    bool IsNewStatement(Op op)
        => op.Body is AddAtom { Content: { Kind: AtomKind.Vertex, TypeIri: Rdf.Statements.Type } }
            && Atoms.FindPacked(op.Key) is null && (!IsIndexed || _links.Find(op.Key) is null);

    void Touch(AtomKey key)
    {
        if (IsHeard)
            _touched.Enqueue(key);
    }

    void Count(int alive, int visible)
    {
        AliveCount += alive;
        VisibleCount += visible;
    }

    // When the current record changes, hide the atom and its dependants, count the new members, then show it again. In
    // a single step a cycle could keep itself visible.
    void Refresh(AtomKey key, AtomHistory? before, AtomHistory after)
    {
        if (after.Record is null)
            _unrecorded.Put(key.ToArray(), []);
        else if (before is { Record: null })
            _unrecorded.Remove(key.ToArray());
        var wasAlive = before?.IsAlive == true;
        var isSame = ReferenceEquals(before?.Record, after.Record);
        if (isSame && wasAlive == after.IsAlive)
            return;
        var change = (after.IsAlive ? 1 : 0) - (wasAlive ? 1 : 0);
        var members = isSame ? null : AtomLinks.MembersOf(after.Content);
        var known = _links.Find(key);
        if (known is null && members is not { Count: > 0 })
        {
            Count(change, change);
            return;
        }
        if ((_links[key] = known ?? Unlinked(wasAlive)).Visible)
            Propagate(key, visible: false);
        var invisible = members is null ? _links[key].InvisibleMembers : Relink(key, before?.Content, members);
        Count(change, 0);
        _links[key] = _links[key] with { Alive = after.IsAlive, InvisibleMembers = invisible };
        if (after.IsAlive && invisible == 0)
            Propagate(key, visible: true);
    }

    // An atom that was not linked has no members: it is visible while it is alive.
    static LinkedAtom Unlinked(bool isAlive) => new(isAlive, isAlive);

    // Returns the number of invisible members.
    int Relink(AtomKey edge, AtomContent? before, IReadOnlyList<AtomKey> members)
    {
        foreach (var member in AtomLinks.MembersOf(before))
            _links.Unlink(member, edge);
        var invisible = 0;
        foreach (var member in members)
        {
            var target = _links.Find(member) ?? Unlinked(IsAlive(member));
            if (_isForeign(member) && target.Edges == 0)
                Watch(member);
            _links.Link(member, target, edge);
            invisible += target.Visible ? 0 : 1;
        }
        return invisible;
    }

    void Propagate(AtomKey first, bool visible)
    {
        var work = new Queue<AtomKey>();
        Turn(first, _links[first], visible, work);
        while (work.TryDequeue(out var atom))
        {
            foreach (var key in _links.EdgesOf(atom))
            {
                var edge = _links[key];
                edge = edge with { InvisibleMembers = edge.InvisibleMembers + (visible ? -1 : 1) };
                if (visible ? edge is { Alive: true, Visible: false, InvisibleMembers: 0 } : edge.Visible)
                    Turn(key, edge, visible, work);
                else
                    _links[key] = edge;
            }
        }
    }

    void Turn(AtomKey key, LinkedAtom atom, bool visible, Queue<AtomKey> work)
    {
        _links[key] = atom with { Visible = visible };
        if (!_isForeign(key))
            Count(0, visible ? 1 : -1);
        Touch(key);
        if (atom.Edges > 0)
            work.Enqueue(key);
    }
}
