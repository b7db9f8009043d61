using Akka.Actor;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Describes a projection of the shards whose index survives a restart.</summary>
/// <param name="Name">Names its files.</param>
/// <param name="Create">Creates it over a database, which is empty or holds what an earlier one committed.</param>
sealed record Projection<T>(string Name, Func<KnownAtoms, IndexDatabase, T> Create, Action<T, AtomFact> Apply)
{
    /// <summary>The few facts whose effect is in memory. They are applied again after a restart.</summary>
    public Func<AtomFact, bool> IsResident { get; init; } = static _ => false;

    /// <summary>What the rows depend on besides the atoms.</summary>
    public Bytes32 Parameter { get; init; }
}

/// <summary>Keeps a <see cref="StoredProjection{T}"/> of the serving generation of shards. Part of an actor, which must
/// restart after an <see cref="IndexDamagedException"/>.</summary>
sealed class ProjectionFollower<T>
{
    readonly Projection<T> _projection;
    readonly IndexStore _store;
    readonly AtomFollower<StoredProjection<T>> _generations;
    readonly List<StoredProjection<T>> _open = [];
    readonly Dictionary<uint, IReadOnlyList<LogEnd>> _marks = [];
    readonly HashSet<uint> _listed = [];

    public ProjectionFollower(ShardPlacement first, IndexStore store, Projection<T> projection)
    {
        (_projection, _store) = (projection, store);
        // Only the shards know which generation serves.
        foreach (var database in store.List(projection.Name).Select(store.Open))
        {
            foreach (var (shard, ends) in ProjectionMark.Read(database, projection.Parameter))
                _marks[shard] = ends;
            database.Close();
        }
        _generations = new(first, known => Open(known.Placement));
    }

    public T Now => _generations.Now.Value;

    public KnownAtoms Known => _generations.Now.Known;

    /// <summary>Every shard's listing has been taken.</summary>
    public bool HasStarted => _generations.Known.AreHeard;

    /// <inheritdoc cref="AtomFollower{T}.IsSwitching"/>
    public bool IsSwitching => _generations.IsSwitching;

    /// <summary>For inspection.</summary>
    public string Origin => !HasStarted ? "loading" : _generations.Now.IsResumed ? "stored" : "rebuilt";

    public SubscribeAtoms Subscription(IActorRef subscriber) => new(subscriber) { Marks = _marks };

    /// <returns>True if <see cref="Now"/> has switched to a new generation.</returns>
    public bool Take(AtomsChanged message)
    {
        if (message.Page == 0)
            _listed.Add(message.Shard);
        // After a restart the mailbox may still hold the rest of an earlier subscription.
        if (!_listed.Contains(message.Shard)
            || !_generations.Take(message.Shard, message.Atoms, generation => generation.Take(message)))
            return false;
        _open.Remove(_generations.Now);
        Close();
        _open.Clear();
        _open.Add(_generations.Now);
        _store.Remove(_projection.Name, generation => generation != Known.Placement.Generation);
        return true;
    }

    public void Close() => _open.ForEach(static generation => generation.Database.Close());

    StoredProjection<T> Open(ShardPlacement placement)
    {
        _open.Add(new(placement, _store.Open(new IndexName(_projection.Name, placement.Generation)), _projection));
        return _open[^1];
    }
}
