using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Versions;

/// <summary>Turns one change of an object key into ops, following the bucket's configuration. The deciding op, any
/// object lock and the events go to one shard, so they apply atomically.</summary>
/// <param name="change">The requested change.</param>
/// <param name="state">The key, after the node has caught up with a majority.</param>
/// <param name="isHeld">The caller holds the key's lock, so no other node does.</param>
/// <param name="placement">Maps addresses to shards.</param>
/// <param name="occasion">Author, time and a counter, which make new addresses unique.</param>
sealed class NamePlanner(
    NameChange change, NameState state, bool isHeld, ShardPlacement placement,
    (Bytes32 Author, Instant Now, long Number) occasion)
{
    /// <summary>Up to this many shard bits, finding an address in a given shard takes a millisecond or two.</summary>
    public const int SameShardBitsMax = 10;

    /// <summary>How far ahead the clock of the node that expires an object may be.</summary>
    static readonly TimeSpan ExpiryMargin = TimeSpan.FromHours(1);

    readonly Instant _now = occasion.Now;
    readonly BucketRules _rules = state.Rules;
    readonly List<OpBody> _ops = [];
    readonly List<AtomKey> _removed = [];
    ulong _addresses;

    public static NameRefusal Check(ObjectCondition condition, NameState state)
        => condition.IsNone ? NameRefusal.None : state.IsMissing ? NameRefusal.Race
            : condition.Check(state.Object?.Body) switch
            {
                ConditionVerdict.Holds => NameRefusal.None,
                ConditionVerdict.Missing => NameRefusal.NoObject,
                _ => NameRefusal.ConditionFailed,
            };

    /// <summary>Whether a change always depends on the current state and so needs the key's lock.</summary>
    public static bool MustHold(NameChange change)
        => !change.Condition.IsNone || change is NameChange.Expire or NameChange.Retain or NameChange.Hold;

    /// <summary>The queue key: a node runs changes with the same one serially. Deleting a version by id touches nothing
    /// else, so the deletes of a batch request run in parallel unless they need the key's lock.</summary>
    public static string TurnOf(NameChange change, BucketRules rules)
        => change is NameChange.Delete { Version: not (null or VersionIds.Null) } && !MustHold(change)
            && rules.Lock is null ? $"{change.Key}\0{change.Version}" : change.Key;

    public NamePlan Plan() => !isHeld && MustHold(change) ? Refused(NameRefusal.MustHold) : change switch
    {
        NameChange.Put put => Put(put),
        NameChange.Delete => Check(change.Condition, state) is not NameRefusal.None and var refusal ? Refused(refusal)
            : change.Version is null ? DeleteCurrent("ObjectRemoved") : DeleteVersion("ObjectRemoved"),
        NameChange.Expire expire => Expire(expire.At),
        NameChange.Retain or NameChange.Hold when _rules.Lock is null => Refused(NameRefusal.NoLock),
        _ => state.Object is { } file ? Set(file) : Refused(state.IsMissing ? NameRefusal.Race : NameRefusal.NoObject),
    };

    static NamePlan Refused(NameRefusal refusal) => new([], null) { Refusal = refusal };

    static AtomKey KeyOf(Bytes32 file) => AtomKey.Vertex(Vocabulary.App, file);

    NamePlan Put(NameChange.Put put)
    {
        var file = new FileRow(put.File, placement.ShardOf(put.File), put.Body);
        // A retry finds its own earlier write, which a majority may not have yet.
        if (state.Own is { Mark.IsNull: false } own)
            return Done(Set(own, Vocabulary.Version, own.Mark.Value.ToText()), null);
        if (state.Named == put.File)
        {
            Name(put.File);
            return Done(state.Own ?? file, null);
        }
        if (Check(put.Condition, state) is not NameRefusal.None and var refusal)
            return Refused(refusal);
        if (put.Seen is { } seen && state.Object?.Address != seen)
            return Refused(NameRefusal.Replaced);
        // Otherwise the expiry of the old object could delete the new one.
        if (!isHeld && state.Object is { } old && _rules.Lifecycle?.OfCurrent(old)?.At <= _now + ExpiryMargin)
            return Refused(NameRefusal.MustHold);
        file = Add(file, put.Addition, isMarker: false);
        if (_rules.Lock?.DefaultFrom(_now) is { } retention && file.Retention is null)
            file = Set(file, Vocabulary.Retention, retention.ToText());
        return Done(file, put.Body.IsMultipart ? "ObjectCreated:CompleteMultipartUpload"
            : _rules.AllEvents.Count == 0 ? null : "ObjectCreated:" + put.Cause.Kind);
    }

    NamePlan Expire(Instant at)
        => state.Meant is not { } version || _rules.Lifecycle?.IsDue(version, at) != true ? new NamePlan([], null)
            : version is { IsLatest: true, File.IsMarker: false } ? DeleteCurrent("LifecycleExpiration")
            : DeleteVersion("LifecycleExpiration");

    NamePlan DeleteCurrent(string kind)
    {
        if (_rules.Versioning == Versioning.Never)
            return DeleteVersion(kind);
        var address = Near(placement.ShardOf(Vocabulary.ObjectAddress(change.Bucket, change.Key)));
        var body = new FileBody(change.Key, 0, "", change.Bucket, 0, false, _now.UnixMilliseconds,
            new byte[ObjectKey.WrappedBytes], [], []);
        return Done(Add(new FileRow(address, placement.ShardOf(address), body),
            new AddAtom(FileAtoms.File(address, body)), isMarker: true), kind + ":DeleteMarkerCreated");
    }

    NamePlan DeleteVersion(string kind)
    {
        if (_rules.Lock is not null && !isHeld)
            return Refused(NameRefusal.MustHold);
        // A name can be deleted whatever became of its File.
        if (state.IsMissing && _rules.Versioning == Versioning.Never)
        {
            Rename(null);
            return new NamePlan(_ops, null) { Leftovers = _removed };
        }
        if (state.Meant is not { File: var file })
            return state.IsMissing ? Refused(NameRefusal.Race) : new NamePlan([], null);
        if (file.IsLocked(_now, change.Bypasses))
            return Refused(NameRefusal.Locked);
        if (file.Address == state.Named)
        {
            Rename(null);
        }
        else
        {
            _ops.Add(new RemoveAtom(KeyOf(file.Address), 0));
            _removed.AddRange(state.MeantEdges);
        }
        return Done(file, kind + ":Delete");
    }

    NamePlan Set(FileRow file) => change switch
    {
        NameChange.Tag tag => Done(Set(file, Vocabulary.Tags, tag.Tags),
            tag.Tags.Length > 0 ? "ObjectTagging:Put" : "ObjectTagging:Delete"),
        NameChange.Hold hold => Done(Set(file, Vocabulary.LegalHold, hold.IsOn ? ObjectLock.On : ObjectLock.Off), null),
        NameChange.Retain retain => file.Retention?.MayBecome(retain.Retention, _now, change.Bypasses) == false
            ? Refused(NameRefusal.Locked)
            : Done(Set(file, Vocabulary.Retention, retain.Retention?.ToText() ?? ""), null),
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    /// <summary>Makes a File the newest version.</summary>
    FileRow Add(FileRow file, AddAtom? addition, bool isMarker)
    {
        if (addition is not null)
            _ops.Add(addition);
        // A version written during DeleteBucket reappears in a bucket of the same name and must not hide this one.
        if (_rules.Versioning != Versioning.Never || state.Order > 0)
            file = Set(file, Vocabulary.Version, new VersionMark(Math.Max(_now.UnixMilliseconds, state.Order + 1),
                IsNull: _rules.Versioning != Versioning.Enabled, isMarker).ToText());
        if (_rules.Versioning != Versioning.Enabled)
            Rename(file.Address);
        return file;
    }

    FileRow Set(FileRow file, Bytes32 property, string text)
    {
        _ops.Add(new SetValue(KeyOf(file.Address), 0, property, Value.OfText(text)));
        return file with { Settings = new Dictionary<Bytes32, string>(file.Settings) { [property] = text } };
    }

    void Rename(Bytes32? file)
    {
        Name(file);
        if (state.Named is { } before)
            _removed.AddRange([KeyOf(before), .. state.NamedEdges]);
    }

    // A name vertex that points to nothing is eventually dropped, so it is added again with each File.
    void Name(Bytes32? file)
    {
        var name = AtomContent.ChosenVertex(Vocabulary.App, Vocabulary.ObjectAddress(change.Bucket, change.Key), 0,
            Vocabulary.ObjectName, new ObjectNameBody(change.Bucket, change.Key).ToArray());
        if (file is not null)
            _ops.Add(new AddAtom(name));
        _ops.Add(new SetValue(name.Key, 0, Vocabulary.Current, file is { } meant ? Value.OfAtom(KeyOf(meant)) : null));
    }

    // The last op so far is the one that makes the change.
    NamePlan Done(FileRow file, string? eventName)
    {
        var shard = placement.ShardOf(_ops[^1].Key.Id.Data);
        for (var i = 0; eventName is not null && i < _rules.AllEvents.Count; i++)
        {
            if (_rules.AllEvents[i].Takes(eventName, change.Key))
                _ops.Add(new AddAtom(AtomContent.ChosenVertex(Vocabulary.App, Near(shard), 0, Vocabulary.BucketEvent,
                    EventOf(_rules.AllEvents[i], eventName, file).ToArray())));
        }
        if (_removed.Count == 0)
            return new NamePlan(_ops, file);
        var removed = _removed.ToLookup(atom => placement.ShardOf(atom.Id.Data) == shard);
        _ops.AddRange(removed[true].Select(atom => new RemoveAtom(atom, 0)));
        return new NamePlan(_ops, file) { Leftovers = [.. removed[false]] };
    }

    BucketEvent EventOf(Notification rule, string name, FileRow file)
    {
        var behind = Instant.FromUnixMilliseconds(Math.Max(state.Order, state.Meant?.File.Body.CreatedMs ?? 0) + 1);
        return BucketEvent.Of(
            rule, name, file, _rules.Versioning != Versioning.Never, change.Cause, _now > behind ? _now : behind);
    }

    /// <summary>A new address, in that shard unless there are very many.</summary>
    Bytes32 Near(uint shard)
    {
        while (true)
        {
            var address = new PrefixHash("QA/os/occasion/v1").Of(output =>
            {
                var writer = new CanonicalWriter(output);
                writer.B32(occasion.Author);
                writer.I64(_now.Ticks);
                writer.I64(occasion.Number);
                writer.U64(++_addresses);
            });
            if (placement.ShardOf(address) == shard || placement.ShardBits > SameShardBitsMax)
                return address;
        }
    }
}
