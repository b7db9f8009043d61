using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Files;

/// <summary>The bucket <c>docs</c> at one node: changes are planned, and their ops become facts at once.</summary>
sealed class BucketWorld
{
    public static readonly ShardPlacement Placement = new(Vocabulary.App, 2);

    readonly Dictionary<AtomKey, AtomFact> _known = [];
    readonly AtomKey _bucket;
    long _count;

    public BucketWorld()
    {
        Catalog = new ObjectCatalog(_known.GetValueOrDefault);
        var bucket = AtomContent.ChosenVertex(
            Vocabulary.App, Vocabulary.BucketAddress("docs"), 0, Vocabulary.Bucket, new BucketBody("docs").ToArray());
        _bucket = bucket.Key;
        Apply([new AddAtom(bucket), new SetValue(_bucket, 0, Vocabulary.Created, Value.OfI64(1))]);
    }

    public ObjectCatalog Catalog { get; }

    public KnownGarbage Garbage { get; } = new(default, [default], TimeSpan.Zero);

    public Instant Now { get; set; } = IsoTime.Read("2030-01-10T10:30:00Z")!.Value;

    /// <summary>The newest fact of each atom.</summary>
    public IEnumerable<AtomFact> Facts => _known.Values;

    public void Set(Bytes32 property, string text) => Apply([new SetValue(
        _bucket, 0, property, Value.OfText(Catalog.RulesOf("docs").Checked("docs", property, text)!))]);

    public void Versioning(string status) => Set(Vocabulary.Versioning, status);

    /// <summary>Objects are told apart by their sizes.</summary>
    public NameChange.Put Upload(string key, ulong size, params KeyValuePair<string, string>[] notes)
    {
        var address = Vocabulary.FileAddress(Vocabulary.ObjectAddress("upload", $"{++_count}"));
        var body = new FileBody(key, size, "", "docs", size, false, Now.UnixMilliseconds,
            new byte[ObjectKey.WrappedBytes], [new Attempt(1, size)], notes)
        { OnlyBlock = address };
        return new NameChange.Put(address, body, null) { Addition = new AddAtom(FileAtoms.File(address, body)) };
    }

    public string Put(string key, ulong size, params KeyValuePair<string, string>[] notes)
        => Do(Upload(key, size, notes)).File!.VersionId;

    public NamePlan Delete(string key, string? version = null, bool bypasses = false)
        => Do(new NameChange.Delete("docs", key) { Version = version, Bypasses = bypasses });

    public NamePlan Plan(NameChange change, bool isHeld = true) => new NamePlanner(change,
        Catalog.StateOf("docs", change.Key, change.Version, (change as NameChange.Put)?.File), isHeld, Placement,
        (default, Now, ++_count)).Plan();

    public NamePlan Do(NameChange change) => Do(Plan(change));

    public NamePlan Do(NamePlan plan)
    {
        Apply([.. plan.Ops, .. plan.Leftovers.Select(atom => new RemoveAtom(atom, 0))]);
        return plan;
    }

    /// <summary>One pass of the lifecycle.</summary>
    public void Expire()
    {
        foreach (var row in Page(("", ""), int.MaxValue).Versions)
            Do(new NameChange.Expire("docs", row.File.Body.Name, Now) { Version = row.File.VersionId });
    }

    public VersionPage Page((string Key, string Version) after, int max, string delimiter = "", string prefix = "")
        => Catalog.ListVersions("docs", prefix, delimiter, after, max, []);

    /// <summary>Key and size of each version, x for a marker, and ! behind the version null.</summary>
    public string Versions() => Text(Page(("", ""), int.MaxValue));

    public static string Text(VersionPage page) => string.Join(' ', page.Versions.Select(row => row.File)
        .Select(file => $"{file.Body.Name}{(file.IsMarker ? "x" : file.Body.Size)}"
            + (file.VersionId == "null" ? "!" : ""))
        .Concat(page.Prefixes));

    public ulong? Current(string key)
        => Catalog.CurrentFile("docs", key) is { } file ? Catalog.File(file)!.Body.Size : null;

    public void Tell(AtomFact fact)
    {
        Catalog.Apply(fact);
        Garbage.Apply(fact, Now);
        _known[fact.Content.Key] = fact;
    }

    void Apply(IEnumerable<OpBody> ops)
    {
        foreach (var atom in ops.GroupBy(op => op.Key))
        {
            Tell(atom.Aggregate(_known.GetValueOrDefault(atom.Key)!, (fact, op) => op switch
            {
                AddAtom add => fact ?? new AtomFact(0, add.Content, true, null),
                SetValue { Value.Tag: ValueTag.Text } set => fact with
                {
                    Settings = new Dictionary<Bytes32, string>(fact.Settings) { [set.PropertyId] = set.Value.AsText() },
                },
                SetValue set => fact with { Register = set.Value },
                _ => fact with { Alive = false },
            }));
        }
    }
}
