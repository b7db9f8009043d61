using Akka.Actor;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Actors.Shards;

/// <summary>The change feed of a shard: sends changed atoms to subscribers, and visibility changes to the shards whose
/// edges contain those atoms.</summary>
sealed class AtomFeed(
    uint shard, ShardState state, ShardPlacement placement, ISchemaRules rules, Func<IReadOnlyList<LogEnd>> logEnds)
{
    /// <summary>Facts in one message.</summary>
    public const int FactsMax = 512;

    /// <summary>The watches that one flush sends. After a start there is one for most blocks of the shard.</summary>
    const int WatchesMax = 1024;

    readonly List<SubscribeAtoms> _subscribers = [];

    // The key is an atom followed by the shard that watches it.
    readonly OrderedIndex _watchers = state.Index.Table("watchers");

    /// <summary>The facts of all changes so far.</summary>
    public long FactsTold { get; private set; }

    /// <summary>The subscribers that keep an index.</summary>
    public IEnumerable<IActorRef> Projections
        => _subscribers.Where(static one => one.Marks is not null).Select(static one => one.Subscriber);

    /// <summary>Sends a subscriber all atoms. The facts are decoded lazily; materialised in its mailbox they would take
    /// several times the shard's memory.</summary>
    public static void TellAll(SubscribeAtoms to, uint shard, AtomMap atoms, ISchemaRules rules,
        IReadOnlyList<LogEnd>? ends = null, ShardDelta? delta = null)
    {
        var parts = atoms.Parts(FactsMax, to.WithStatements ? AtomFilter.All : AtomFilter.NoStatements).ToList();
        foreach (var (number, part) in parts.Index())
        {
            var facts = part.Select(atom => AtomFact.Of(shard, atom, rules)).OfType<AtomFact>();
            var page = new AtomsChanged(shard, facts, number == parts.Count - 1 ? atoms : null);
            to.Subscriber.Tell(page with { Page = number, Ends = ends, Delta = delta });
        }
    }

    public void Subscribe(SubscribeAtoms subscriber, ShardDelta? delta)
    {
        Forget(subscriber.Subscriber);
        _subscribers.Add(subscriber);
        state.AreStatementsHeard |= subscriber.WithStatements;
        TellAll(subscriber, shard, state.Atoms, rules, logEnds(), delta);
    }

    public void Forget(IActorRef subscriber) => _subscribers.RemoveAll(known => known.Subscriber.Equals(subscriber));

    /// <summary>Publishes the map after an LSM flush, so that subscribers release the old one's memory and
    /// files.</summary>
    public void PublishMap() => Tell(new AtomsChanged(shard, [], state.Atoms) { IsFlushed = true });

    /// <summary>Another shard wants to know whether an atom of this one is visible.</summary>
    public AtomVisibility Watch(WatchAtom message)
    {
        _watchers.Put(KeyOf(message.Key, message.Watcher), []);
        return new AtomVisibility(message.Key, state.IsVisible(message.Key), message.Watcher);
    }

    /// <summary>A shard that restarted has forgotten which of its atoms this one watches.</summary>
    public void WatchAgain(uint restarted, IActorRef region)
    {
        foreach (var key in state.ForeignMembers().Where(key => placement.ShardOf(key.Id.Data) == restarted))
            state.Watch(key);
        Flush(region);
    }

    /// <summary>Each answer releases one more watch, so that the mailboxes stay short.</summary>
    public void OnVisibility(AtomVisibility message, IActorRef region)
    {
        state.SetForeign(message.Key, message.Visible);
        Flush(region, watches: 1);
    }

    /// <summary>Publishes pending changes: facts to subscribers; visibility changes and new watches to the
    /// region.</summary>
    public void Flush(IActorRef region, int watches = WatchesMax)
    {
        var changed = new HashSet<AtomKey>();
        while (state.TryTakeTouched(out var key))
        {
            if (placement.ShardOf(key.Id.Data) == shard)
                changed.Add(key);
        }
        AtomKey[] touched = [.. changed];
        Array.Sort(touched);
        foreach (var key in touched)
        {
            foreach (var watcher in WatchersOf(key))
            {
                region.Tell(new AtomVisibility(key, state.IsVisible(key), watcher));
                if (state.Atoms.FindPacked(key) is null)
                    _watchers.Remove(KeyOf(key, watcher));
            }
        }
        for (; watches > 0 && state.TryTakeWatch(out var key); watches--)
            region.Tell(new WatchAtom(key, shard));
        if (touched.Length > 0)
            Tell(touched);
    }

    /// <summary>Publishes what an installed snapshot has changed. Each subscriber compares the two maps as it reads the
    /// pages, so no list of keys is built.</summary>
    public void TellReplaced(AtomMap before, IActorRef region)
    {
        var (atoms, filter) = (state.Atoms, state.AreStatementsHeard ? AtomFilter.All : AtomFilter.NoStatements);
        var isLarge = atoms.Top.Counts[filter] > 8 * FactsMax;
        foreach (var part in before.Parts(FactsMax, filter))
        {
            var dropped = part.Select(static atom => atom.Record).OfType<Op>()
                .Where(record => atoms.Find(record.Key)?.Record is null);
            Tell(new AtomsChanged(shard, dropped.Select(LastFactOf), null) { IsOfLargeSnapshot = isLarge });
        }
        foreach (var part in atoms.Parts(FactsMax, filter))
        {
            var facts = part.Where(atom => !before.Contains(atom)).Select(atom => AtomFact.Of(shard, atom, rules));
            Tell(new AtomsChanged(shard, facts.OfType<AtomFact>(), null) { IsOfLargeSnapshot = isLarge });
        }
        var gone = before.All(filter).Select(static atom => atom.Key).Where(key => atoms.FindPacked(key) is null);
        Tell(new AtomsChanged(shard, [], atoms) { Gone = gone });
        foreach (var entry in _watchers.Scan([]))
        {
            var key = AtomKey.Read(entry.Key.AsSpan(0, AtomKey.Length));
            // The visibility of a vertex depends on nothing else.
            if (key.Kind == AtomKind.Hyperedge || state.IsAlive(key) != before.Find(key) is { IsAlive: true })
                region.Tell(new AtomVisibility(key, state.IsVisible(key), WatcherOf(entry.Key)));
        }
    }

    static uint WatcherOf(byte[] watch) => BitConverter.ToUInt32(watch, AtomKey.Length);

    AtomFact LastFactOf(Op record)
        => new(shard, ((AddAtom)record.Body).Content, Alive: false, Register: null) { Author = record.Author };

    IEnumerable<uint> WatchersOf(AtomKey key) => _watchers.Count == 0 ? []
        : _watchers.Scan(key.ToArray()).Select(static entry => WatcherOf(entry.Key));

    void Tell(AtomKey[] keys)
    {
        if (_subscribers.Count == 0)
            return;
        var (page, gone) = (new List<AtomFact>(), new List<AtomKey>());
        foreach (var key in keys)
        {
            var packed = state.Atoms.FindPacked(key);
            if (!state.AreStatementsHeard && packed?.Traits.HasFlag(AtomTraits.IsStatement) == true)
                continue;
            var atom = packed?.Read(state.Atoms.Words);
            if (atom is null)
                gone.Add(key);
            if (AtomFact.Of(shard, atom, rules) is not { } fact)
                continue;
            if (page.Count == FactsMax)
            {
                Tell(new AtomsChanged(shard, page, null));
                page = [];
            }
            page.Add(fact);
            FactsTold++;
        }
        Tell(new AtomsChanged(shard, page, state.Atoms) { Gone = gone });
    }

    static byte[] KeyOf(AtomKey atom, uint watcher) => [.. atom.ToArray(), .. BitConverter.GetBytes(watcher)];

    void Tell(AtomsChanged message)
    {
        message = message with { Ends = logEnds() };
        foreach (var subscriber in _subscribers)
            subscriber.Subscriber.Tell(message);
    }
}
