using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The CRDT state of a shard: current records, registers and visibility, updated op by op. The visible set is
/// the least fixpoint of F(X) = {x | alive(x), all members of x's current record in X}. It is maintained with a work
/// queue and a count of distinct invisible members per edge. Applying an op never fails.
///
/// Members in another shard are invisible until <see cref="SetForeign"/> reports them. <see cref="TryTakeWatch"/>
/// returns the foreign atoms that this shard must watch.</summary>
public sealed class ShardState
{
    /// <summary>The capacity that an empty change queue may keep. After a start it has held all atoms.</summary>
    const int SpareMax = 4096;

    readonly Func<AtomKey, bool> _isForeign;
    readonly Dictionary<AtomKey, AtomLinks> _links = [];
    readonly Queue<AtomKey> _watches = new();
    readonly Queue<AtomKey> _touched = new();

    /// <summary>A state in which every member is in the same shard.</summary>
    public ShardState()
        : this(static _ => false)
    {
    }

    public ShardState(Func<AtomKey, bool> isForeign) => (_isForeign, Atoms) = (isForeign, AtomMap.Empty());

    /// <summary>Atoms that are alive: added, and their newest incarnation not removed.</summary>
    public int AliveCount { get; private set; }

    public int VisibleCount { get; private set; }

    /// <summary>Whether changes are queued for <see cref="TryTakeTouched"/>. Off during recovery, when there is no
    /// subscriber and every atom would be queued.</summary>
    public bool IsHeard { get; set; } = true;

    /// <summary>Whether installing a snapshot also queues statements, of which there may be millions.</summary>
    public bool AreStatementsHeard { get; set; }

    /// <summary>An immutable map of all atoms, without visibility.</summary>
    public AtomMap Atoms { get; private set; }

    /// <summary>merge(S, {op}).</summary>
    public void Apply(Op op)
    {
        var before = Find(op.Key);
        var after = before?.With(op) ?? AtomHistory.Of(op);
        if (!ReferenceEquals(before, after))
            Atoms = Atoms.With(op.Key, after);
        if (op.Body is AddAtom or RemoveAtom)
            Refresh(op.Key, before, after);
        Touch(op.Key);
    }

    /// <summary>Replaces all atoms.</summary>
    internal void Begin(AtomMap atoms)
    {
        var filter = AreStatementsHeard ? AtomFilter.All : AtomFilter.NoStatements;
        var unseen = atoms.Count - atoms.Top.Counts[filter];
        foreach (var atom in Atoms.Top.Atoms(Atoms.Words, filter))
            Touch(atom.Key);
        _links.Clear();
        (Atoms, AliveCount, VisibleCount) = (atoms, unseen, unseen);
        var edges = new List<AtomHistory>();
        foreach (var packed in atoms.Top.Atoms(atoms.Words, filter))
        {
            // An edge counts as not alive until it is refreshed below.
            if (packed.Key.Kind == AtomKind.Hyperedge)
            {
                edges.Add(packed.Read(atoms.Words));
                _links.Add(packed.Key, new AtomLinks(packed.Key));
            }
            else if (packed.Traits.HasFlag(AtomTraits.IsOneRecord) || packed.Read(atoms.Words).IsAlive)
                Count(alive: 1, visible: 1);
            Touch(packed.Key);
        }
        foreach (var edge in edges.OrderBy(static edge => edge.Key))
            Refresh(edge.Key, null, edge);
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
        if (_links.TryGetValue(key, out var links))
        {
            if (links.Visible)
                Lower(links);
            var members = links.Members;
            Relink(links, null);
            _links.Remove(key);
            foreach (var member in members)
            {
                if (_links[member].Edges.Count == 0 && Atoms.FindPacked(member) is null)
                    _links.Remove(member);
            }
            if (links.Edges.Count > 0)
            {
                var placeholder = new AtomLinks(key);
                foreach (var edge in links.Edges)
                    placeholder.AddEdge(edge);
                _links.Add(key, placeholder);
            }
        }
        else if (atom.IsAlive)
        {
            Count(alive: 0, visible: -1);
        }
        Count(alive: atom.IsAlive ? -1 : 0, visible: 0);
        Atoms = Atoms.With(key, null);
        Touch(key);
    }

    /// <summary>Sets the visibility of a member that is in another shard. Idempotent.</summary>
    public void SetForeign(AtomKey key, bool visible)
    {
        if (!_isForeign(key) || !_links.TryGetValue(key, out var links) || links.Visible == visible)
            return;
        if (visible) Raise(links);
        else Lower(links);
    }

    /// <summary>The ops of an atom; null if it has none.</summary>
    public AtomHistory? Find(AtomKey key) => Atoms.Find(key);

    public bool IsVisible(AtomKey key) => _links.TryGetValue(key, out var links) ? links.Visible : IsAlive(key);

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
        => _links.Values.Where(static links => links is { Alive: true, Visible: false })
            .Select(static links => links.Key).Order();

    /// <summary>Foreign atoms that edges of this shard have as members, ascending.</summary>
    public IEnumerable<AtomKey> ForeignMembers()
        => _links.Values.Where(links => links.Edges.Count > 0 && _isForeign(links.Key))
            .Select(static links => links.Key).Order();

    /// <summary>The next foreign atom to watch; each is returned once.</summary>
    public bool TryTakeWatch(out AtomKey key) => TryTake(_watches, out key);

    /// <summary>The next atom whose record, registers or visibility changed. An atom may come more than once.</summary>
    public bool TryTakeTouched(out AtomKey key) => TryTake(_touched, out key);

    static bool TryTake(Queue<AtomKey> queue, out AtomKey key)
    {
        if (queue.TryDequeue(out key))
            return true;
        if (queue.Capacity > SpareMax)
            queue.TrimExcess();
        return false;
    }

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
        var wasAlive = before?.IsAlive == true;
        var isSame = ReferenceEquals(before?.Record, after.Record);
        if (isSame && wasAlive == after.IsAlive)
            return;
        var change = (after.IsAlive ? 1 : 0) - (wasAlive ? 1 : 0);
        var members = isSame ? null : AtomLinks.MembersOf(after.Content);
        if (!_links.ContainsKey(key) && members is not { Count: > 0 })
        {
            Count(change, change);
            return;
        }
        var links = LinksOf(key, wasAlive);
        if (links.Visible)
            Lower(links);
        if (members is not null)
            Relink(links, members);
        Count(change, 0);
        links.Alive = after.IsAlive;
        if (links is { Alive: true, InvisibleMembers: 0 })
            Raise(links);
    }

    // An atom that was not linked has no members: it is visible while it is alive.
    AtomLinks LinksOf(AtomKey key, bool isAlive)
    {
        if (!_links.TryGetValue(key, out var links))
            _links.Add(key, links = new AtomLinks(key) { Alive = isAlive, Visible = isAlive });
        return links;
    }

    void Relink(AtomLinks links, IReadOnlyList<AtomKey>? members)
    {
        foreach (var member in links.Members)
            _links[member].RemoveEdge(links.Key);
        links.Members = members ?? [];
        links.InvisibleMembers = 0;
        foreach (var member in links.Members)
        {
            var target = LinksOf(member, IsAlive(member));
            if (_isForeign(member) && target.Edges.Count == 0)
                _watches.Enqueue(member);
            target.AddEdge(links.Key);
            if (!target.Visible)
                links.InvisibleMembers++;
        }
    }

    void Raise(AtomLinks first) => Propagate(first, visible: true);

    void Lower(AtomLinks first) => Propagate(first, visible: false);

    void Propagate(AtomLinks first, bool visible)
    {
        var work = new Queue<AtomLinks>();
        Turn(first, visible, work);
        while (work.TryDequeue(out var atom))
        {
            foreach (var key in atom.Edges)
            {
                var edge = _links[key];
                edge.InvisibleMembers += visible ? -1 : 1;
                if (visible ? edge is { Alive: true, Visible: false, InvisibleMembers: 0 } : edge.Visible)
                    Turn(edge, visible, work);
            }
        }
    }

    void Turn(AtomLinks atom, bool visible, Queue<AtomLinks> work)
    {
        atom.Visible = visible;
        if (!_isForeign(atom.Key))
            Count(0, visible ? 1 : -1);
        Touch(atom.Key);
        work.Enqueue(atom);
    }
}
