using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>The open write intents, by subject.</summary>
sealed class IntentIndex
{
    readonly Dictionary<IntentSubject, SortedDictionary<Bytes32, WriteIntent>> _open = [];

    public int Count => _open.Count;

    public void Apply(AtomFact fact)
    {
        if (!WriteIntent.TryRead(fact.Content.Body.Span, out var intent))
            return;
        if (!_open.TryGetValue(intent.Subject, out var intents))
            _open.Add(intent.Subject, intents = []);
        if (fact.Alive) intents[fact.Content.Id.Data] = intent;
        else intents.Remove(fact.Content.Id.Data);
        if (intents.Count == 0)
            _open.Remove(intent.Subject);
    }

    /// <summary>The keys of a bucket that have an open intent.</summary>
    public IEnumerable<IntentSubject> KeysOf(string bucket) => _open.Keys
        .Where(subject => subject.Bucket == bucket).Except([IntentSubject.Of(bucket)])
        .OrderBy(static subject => subject.Address);

    /// <returns>Null while a shard is part way through reporting a change, so that this index is ahead of the atoms.
    /// </returns>
    public IntentView? ViewOf(IntentSubject subject, KnownAtoms known)
    {
        if (!_open.TryGetValue(subject, out var intents))
            return IntentView.None;
        if (!known.AreWhole)
            return null;
        var open = new List<OpenIntent>();
        foreach (var (address, intent) in intents)
        {
            if (Find(AtomKey.Vertex(Vocabulary.App, address)) is { IsAlive: true, Record: { } record })
                open.Add(new OpenIntent(record.Key, record.Author, record.Hlc, intent.Registers));
        }
        return new IntentView(open, Find);

        AtomHistory? Find(AtomKey key) => known.ShardOf(key.Id.Data)?.Find(key);
    }
}
