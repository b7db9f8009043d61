using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Actors.Files;

/// <summary>Makes an empty bucket a relay, or changes its settings.</summary>
/// <param name="Settings">Null makes it an ordinary bucket again.</param>
sealed record SetRelay(string Bucket, SpaceRelaySettings? Settings) : IFilesRequest<BucketSet>;

/// <summary>On the event stream: this node knows of a relay.</summary>
sealed record RelayFound;

/// <summary>On the event stream: a write to a relay's object has reached this node. It may not be decided yet.
/// </summary>
sealed record RelayObjectChanged(string Bucket, string Key);

/// <summary>Reserves the buckets of relays, and reports their changes. An instance is part of the files manager.
/// </summary>
sealed class RelayBuckets(EventStream events)
{
    bool _isAnyKnown;

    /// <summary>Why a client may not change a bucket; null if it may.</summary>
    public static FilesFailed? Refuse(string bucket, BucketRules rules) => rules.Relay is null ? null : new(
        FilesError.Locked, $"the bucket {bucket} holds private spaces, which only their relay may change; "
            + $"`quil private disable {bucket} --unprotect` makes it an ordinary bucket");

    /// <summary>Why an object may not be changed; null if it may.</summary>
    public static FilesFailed? Refuse(string bucket, BucketRules rules, Cause cause)
        => cause != Cause.Relay ? Refuse(bucket, rules)
            : rules.Relay is null ? new(FilesError.NoSuchBucket, $"the bucket {bucket} is no longer a relay") : null;

    public static WriteProposal<IBucketReply> Propose(SetRelay set, ObjectCatalog catalog, IntentView intents)
    {
        var rules = catalog.RulesOf(set.Bucket);
        var isNew = rules.Relay is null && set.Settings is not null;
        if (isNew && (catalog.HasObjects(set.Bucket) || SpaceRelaySettings.Excluded.Any(rules.Settings.ContainsKey)))
            return new(intents, InUse(set.Bucket));
        OpBody[] writes = [BucketOps.SetRelay(set.Bucket, set.Settings)];
        return new(intents, new BucketSet(set.Bucket)) { Writes = writes, Drains = isNew };
    }

    public static FilesFailed InUse(string bucket) => new(FilesError.InvalidSetting,
        $"the bucket {bucket} has objects, versioning, lifecycle rules, notifications or default encryption; "
            + "a relay needs a new or empty bucket");

    /// <summary>Takes a fact that the catalog has applied.</summary>
    /// <param name="isNews">False for the listings with which a node starts.</param>
    public void OnFact(ObjectCatalog catalog, AtomFact fact, bool isNews)
    {
        if (fact.Settings.ContainsKey(Vocabulary.Relay))
        {
            _isAnyKnown = true;
            events.Publish(new RelayFound());
        }
        else if (_isAnyKnown && isNews && fact.Content.TypeIri == Vocabulary.ObjectName
            && ObjectNameBody.TryRead(fact.Content.Body.Span, out var name)
            && catalog.RulesOf(name.Bucket).Relay is not null)
        {
            events.Publish(new RelayObjectChanged(name.Bucket, name.Key));
        }
    }
}
