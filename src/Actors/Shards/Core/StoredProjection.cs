using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>The mark of a projection: its parameter, and the ends of each shard's logs.</summary>
static class ProjectionMark
{
    public static byte[] Of(Bytes32 parameter, SortedDictionary<uint, IReadOnlyList<LogEnd>?> shards)
        => Fields.Join(writer =>
        {
            writer.B32(parameter);
            foreach (var (shard, ends) in shards)
            {
                writer.U32(shard);
                LogEnd.WriteAll(writer, ends!);
            }
        });

    /// <returns>Empty if the database has no mark with this parameter.</returns>
    public static Dictionary<uint, IReadOnlyList<LogEnd>> Read(IndexDatabase database, Bytes32 parameter)
    {
        var reader = new CanonicalReader(database.Mark);
        var (stored, shards) = (reader.B32(), new Dictionary<uint, IReadOnlyList<LogEnd>>());
        while (reader is { Failed: false, Remaining: > 0 })
            shards[reader.U32()] = LogEnd.ReadAll(ref reader);
        return reader.Complete && stored == parameter ? shards : [];
    }
}

/// <summary>A projection of one generation of shards. It continues from its stored index if every shard confirms the
/// mark with a <see cref="ShardDelta"/>, and then skips their listings, which are lazy. Otherwise it is rebuilt from
/// them. Until that is decided it is empty, and has heard from no shard.</summary>
sealed class StoredProjection<T>
{
    /// <summary>Changes that may wait for a slow shard's listing. Each retains a map of atoms.</summary>
    const int WaitingChangesMax = 8192;

    readonly OsSchema _rules = new();
    readonly Projection<T> _projection;
    readonly Dictionary<uint, IReadOnlyList<LogEnd>> _marks;
    readonly SortedDictionary<uint, AtomsChanged> _confirmations = [];

    /// <summary>What has been applied; null while a shard is part way through an update.</summary>
    readonly SortedDictionary<uint, IReadOnlyList<LogEnd>?> _ends = [];
    readonly OrderedIndex _storedResidents;
    readonly HashSet<AtomKey> _residents = [];
    List<AtomsChanged>? _waiting = [];
    int _waitingChanges;
    bool _isCommitWanted, _wasComplete, _mayHaveGap;

    public StoredProjection(ShardPlacement placement, IndexDatabase database, Projection<T> projection)
    {
        (Known, Database, _projection) = (new KnownAtoms(placement), database, projection);
        (_marks, _storedResidents) = (ProjectionMark.Read(database, projection.Parameter), database.Table("residents"));
        Value = projection.Create(Known, new IndexDatabase());
    }

    public T Value { get; private set; }

    public KnownAtoms Known { get; }

    public IndexDatabase Database { get; }

    public bool IsResumed { get; private set; }

    public void Take(AtomsChanged message)
    {
        if (_waiting is not { } waiting)
            Apply(message);
        else
        {
            waiting.Add(message);
            if (!TryStart(message))
                return;
            _waiting = null;
            _confirmations.Clear();
            waiting.ForEach(Apply);
        }
        CommitIfDue();
    }

    static bool AreSame(IReadOnlyList<LogEnd>? one, IReadOnlyList<LogEnd>? other)
        => one is not null && other is not null && one.SequenceEqual(other);

    bool TryStart(AtomsChanged message)
    {
        var isRefused = _confirmations.TryAdd(message.Shard, message)
            && !AreSame(message.Delta?.From, _marks.GetValueOrDefault(message.Shard));
        if (isRefused || (message.Page is null && ++_waitingChanges > WaitingChangesMax))
        {
            Database.Clear();
            Value = _projection.Create(Known, Database);
            return true;
        }
        if (_confirmations.Count == Known.Placement.ShardCount)
            Resume();
        return IsResumed;
    }

    void Resume()
    {
        (Value, IsResumed) = (_projection.Create(Known, Database), true);
        _residents.UnionWith(_storedResidents.Scan([]).Select(static row => AtomKey.Read(row.Key)));
        // A projection compares a fact with the atoms as they were, in any shard.
        foreach (var (shard, first) in _confirmations)
            Known.Take(shard, first.Delta!.Before);
        foreach (var (shard, first) in _confirmations)
        {
            var facts = FactsOf(shard, first.Delta!.Changed.Where(static atom => !atom.IsStatement));
            Apply(new AtomsChanged(shard, facts, first.Delta.After) { Ends = first.Ends });
        }
        foreach (var key in _residents.Order().ToList())
        {
            if (Known.Find(key) is { } fact) _projection.Apply(Value, fact);
            else Evict(key);
        }
    }

    void Apply(AtomsChanged message)
    {
        var isHeard = _ends.TryGetValue(message.Shard, out var applied);
        if (message.Page is not null && AreSame(message.Ends, applied))
        {
            if (message.Atoms is { } same)
                Known.Take(message.Shard, same);
            return;
        }
        // The listing of a shard that has restarted does not say which atoms it has dropped meanwhile.
        _mayHaveGap |= message.Page == 0 && isHeard;
        foreach (var fact in message.Facts)
        {
            _projection.Apply(Value, fact);
            if (!_projection.IsResident(fact)) Evict(fact.Content.Key);
            else if (_residents.Add(fact.Content.Key)) _storedResidents.Put(fact.Content.Key.ToArray(), []);
        }
        foreach (var key in _residents.Count == 0 ? [] : message.Gone)
            Evict(key);
        Known.Take(message.Shard, message.Atoms);
        _ends[message.Shard] = message.Atoms is null ? null : message.Ends;
        _isCommitWanted |= message.IsFlushed;
    }

    void Evict(AtomKey key)
    {
        if (_residents.Remove(key))
            _storedResidents.Remove(key.ToArray());
    }

    void Rebuild()
    {
        var shards = _ends.Zip(Known.Shards).ToList();
        Database.Clear();
        _residents.Clear();
        foreach (var shard in _ends.Keys)
            Known.Take(shard, AtomMap.Empty());
        (Value, IsResumed, _mayHaveGap) = (_projection.Create(Known, Database), false, false);
        foreach (var ((shard, ends), atoms) in shards)
            Apply(new AtomsChanged(shard, FactsOf(shard, atoms.All(AtomFilter.NoStatements)), atoms) { Ends = ends });
    }

    IEnumerable<AtomFact> FactsOf(uint shard, IEnumerable<AtomHistory> atoms)
        => atoms.Select(atom => AtomFact.Of(shard, atom, _rules)).OfType<AtomFact>();

    void CommitIfDue()
    {
        var isDue = _isCommitWanted || Database.IsCommitDue;
        if ((_wasComplete && !isDue && !_mayHaveGap) || !Known.AreHeard || _ends.ContainsValue(null))
            return;
        if (_mayHaveGap)
            Rebuild();
        if (isDue || Database.IsWorthKeeping)
            Database.Commit(ProjectionMark.Of(_projection.Parameter, _ends));
        (_isCommitWanted, _wasComplete) = (false, true);
    }
}
