using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>The blocks that this node needs and has no intact copy of, and when to look for each again. A block is lost
/// only after every node that may hold it has denied having it. Silence and read errors prove nothing.</summary>
sealed class MissingBlocks
{
    internal static readonly ExponentialBackoff Pauses = new(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(30));

    /// <summary>How long a block is kept while the batch or snapshot that names it has not been applied.</summary>
    public static readonly TimeSpan UnreferencedMax = TimeSpan.FromDays(1);

    readonly Dictionary<Bytes32, Entry> _blocks = [];
    readonly SortedSet<Bytes32> _unheld = [];
    IReadOnlyList<Bytes32> _members = [], _guests = [];

    public int Count => _blocks.Count;

    public int Lost { get; private set; }

    public IEnumerable<Bytes32> Hashes => _blocks.Keys;

    /// <summary>Blocks that no active member could supply. Shard entries leave them out.</summary>
    public IReadOnlyCollection<Bytes32> Unheld => _unheld;

    public bool Contains(Bytes32 hash) => _blocks.ContainsKey(hash);

    public bool IsLost(Bytes32 hash) => _blocks.GetValueOrDefault(hash)?.IsLost == true;

    /// <summary>Blocks that all of these other nodes have denied having.</summary>
    public int DeniedBy(IReadOnlyList<Bytes32> nodes)
        => _blocks.Values.Count(block => nodes.All(block.Denied.Contains));

    /// <summary>Sets the other nodes. After a change all are asked again, since blocks move between them.</summary>
    public void SetSources(IReadOnlyList<Bytes32> members, IReadOnlyList<Bytes32> guests)
    {
        if (members.SequenceEqual(_members) && guests.SequenceEqual(_guests))
            return;
        (_members, _guests) = (members, guests);
        foreach (var block in _blocks.Values)
        {
            ForgetDenials(block);
            (block.Due, block.Pause) = (TimeSpan.Zero, Pauses.First);
        }
    }

    /// <param name="isReferenced">False while the atom that names it is still being copied.</param>
    /// <param name="now">Monotonic, like all times here.</param>
    public void Add(Bytes32 hash, bool isReferenced, TimeSpan now)
    {
        if (!_blocks.TryGetValue(hash, out var block))
            _blocks.Add(hash, block = new Entry());
        block.KeepUntil = isReferenced ? TimeSpan.Zero : now + UnreferencedMax;
    }

    /// <summary>Restores a block that was <see cref="Unheld"/> before a restart. It stays so until a copy is found.
    /// </summary>
    public void AddUnheld(Bytes32 hash)
    {
        _blocks.TryAdd(hash, new Entry());
        _unheld.Add(hash);
    }

    public bool Remove(Bytes32 hash)
    {
        if (!_blocks.Remove(hash, out var block))
            return false;
        ForgetDenials(block);
        _unheld.Remove(hash);
        return true;
    }

    /// <summary>Forgets a block that the shards do not need any more.</summary>
    public void OnStanding(Bytes32 hash, BlobStanding standing, TimeSpan now)
    {
        if (!_blocks.TryGetValue(hash, out var block))
            return;
        if (standing == BlobStanding.Held)
            block.KeepUntil = TimeSpan.Zero;
        else if (standing == BlobStanding.Gone || standing.IsStriped() || now >= block.KeepUntil)
            Remove(hash);
    }

    /// <summary>A search found no copy. True if the block counts as lost from now on.</summary>
    /// <param name="answered">The nodes that answered at all.</param>
    /// <param name="denied">Those of them that are sure they have no intact copy.</param>
    /// <param name="mayBeHere">This node's disk has failed to read its copy.</param>
    public bool OnNotFound(
        Bytes32 hash, IReadOnlyList<Bytes32> answered, IReadOnlyList<Bytes32> denied, bool mayBeHere = false)
    {
        var block = _blocks[hash];
        if (_members.All(answered.Contains))
            _unheld.Add(hash);
        if (block.IsLost)
            return false;
        block.Denied = denied;
        block.IsLost = !mayBeHere && _members.Concat(_guests).All(denied.Contains);
        Lost += block.IsLost ? 1 : 0;
        return block.IsLost;
    }

    /// <summary>Another node has the block, but the local disk refused it.</summary>
    public void OnNotStored(Bytes32 hash)
    {
        ForgetDenials(_blocks[hash]);
        _unheld.Remove(hash);
    }

    /// <summary>The blocks to look for now, longest overdue first.</summary>
    public Bytes32[] TakeDue(TimeSpan now, int max)
    {
        var due = _blocks.Where(pair => pair.Value.Due <= now).OrderBy(static pair => pair.Value.Due)
            .Take(max).ToList();
        foreach (var (_, block) in due)
            (block.Due, block.Pause) = (now + block.Pause, Pauses.After(block.Pause));
        return [.. due.Select(static pair => pair.Key)];
    }

    void ForgetDenials(Entry block)
    {
        Lost -= block.IsLost ? 1 : 0;
        (block.Denied, block.IsLost) = ([], false);
    }

    sealed class Entry
    {
        public IReadOnlyList<Bytes32> Denied { get; set; } = [];

        public bool IsLost { get; set; }

        public TimeSpan Due { get; set; }

        public TimeSpan Pause { get; set; } = Pauses.First;

        public TimeSpan KeepUntil { get; set; }
    }
}
