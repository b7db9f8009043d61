using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Oblivious;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Oblivious;

/// <summary>To /user/lookups, which may answer each with <see cref="TooManyLookups"/>.</summary>
abstract record LookupQuestion;

/// <summary>Answer: <see cref="AtomSheets"/>.</summary>
sealed record FindAtoms(AddressDigits Address) : LookupQuestion;

/// <summary>Answer: <see cref="ObliviousReply"/>.</summary>
sealed record ObliviousRequest(byte[] Bytes) : LookupQuestion;

sealed record ObliviousReply(byte[] Bytes);

sealed record TooManyLookups;

/// <summary>/user/lookups: subscribes to the shards at the first query, and passes queries one at a time to a child on
/// a dedicated thread. The child and its tables are discarded when idle.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class LookupsActor : ReceiveActor, IWithTimers
{
    public const int WaitingMax = 64;

    public static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(5);

    readonly IActorRef _shards;
    readonly Entropy _entropy;
    readonly Queue<(LookupQuestion Question, IActorRef Asker)> _waiting = [];

    /// <summary>Keys of the facts that a shard reported before sending its updated atoms.</summary>
    readonly Dictionary<uint, HashSet<ulong>> _changing = [];
    readonly AtomFollower<KnownAtoms> _atoms;
    IActorRef? _tables;
    bool _isSubscribed;
    bool _isEnding;

    /// <summary>The child is handling a query or stopping.</summary>
    bool _isOccupied;

    LookupsActor(IActorRef shards, ShardPlacement placement, Entropy entropy)
    {
        (_shards, _entropy, _atoms) = (shards, entropy, new(placement, static known => known));
        Receive<LookupQuestion>(OnQuestion);
        Receive<AtomsChanged>(OnAtoms);
        Receive<TablesActor.Answered>(_ =>
        {
            _isOccupied = _isEnding;
            HandOver();
        });
        Receive<Terminated>(_ =>
        {
            (_tables, _isOccupied, _isEnding) = (null, false, false);
            HandOver();
        });
        Receive<IdleDue>(_ =>
        {
            _waiting.Clear();
            EndTables();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(IActorRef shards, ShardPlacement placement, Entropy entropy)
        => NodeProps.Of(() => new LookupsActor(shards, placement, entropy));

    // A restarted child would begin with the atoms of its first start.
    protected override SupervisorStrategy SupervisorStrategy() => Akka.Actor.SupervisorStrategy.StoppingStrategy;

    void OnQuestion(LookupQuestion question)
    {
        if (_waiting.Count == WaitingMax)
        {
            Sender.Tell(new TooManyLookups());
            return;
        }
        if (!_isSubscribed)
            _shards.Tell(new SubscribeAtoms(Self, WithStatements: true));
        _isSubscribed = true;
        _waiting.Enqueue((question, Sender));
        Timers.StartSingleTimer("idle", new IdleDue(), IdleMax);
        HandOver();
    }

    void OnAtoms(AtomsChanged changed)
    {
        if (!_changing.Remove(changed.Shard, out var keys))
            keys = [];
        if (keys.Count <= ObliviousLimits.StashKeysMax)
            keys.UnionWith(changed.Facts.SelectMany(static fact => AtomRecords.KeysOf(fact.Content)));
        if (changed.Atoms is not { } atoms)
        {
            _changing.Add(changed.Shard, keys);
            return;
        }
        keys.UnionWith(changed.Gone.Select(static key => key.Id.Data.Prefix)
            .TakeWhile(_ => keys.Count <= ObliviousLimits.StashKeysMax));
        if (_atoms.Take(changed.Shard, atoms))
            EndTables();
        else if (!_isEnding && _atoms.Now.Placement.Has(changed.Shard))
        {
            _tables?.Tell(new TablesActor.ShardChanged(
                changed.Shard, atoms, keys.Count <= ObliviousLimits.StashKeysMax ? keys : null));
        }
        HandOver();
    }

    void EndTables()
    {
        _isOccupied = _isEnding = _tables is not null;
        _tables?.Tell(PoisonPill.Instance);
    }

    void HandOver()
    {
        if (_isOccupied || _waiting.Count == 0 || !_atoms.Now.AreHeard)
            return;
        _tables ??= Context.Watch(Context.ActorOf(
            TablesActor.Props(new AtomRecords(_atoms.Now.Placement, [.. _atoms.Now.Shards]), _entropy), "tables"));
        var (question, asker) = _waiting.Dequeue();
        _tables.Tell(question, asker);
        _isOccupied = true;
    }

    sealed record IdleDue : IDeadLetterSuppression;
}
