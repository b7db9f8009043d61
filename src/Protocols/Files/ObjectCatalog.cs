using System.Text;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>A bucket of the catalogue.</summary>
readonly record struct BucketRow(string Name, long CreatedMs);

/// <summary>A block of a file. One without its own vertex has the address of its File.</summary>
readonly record struct BlockRow(Bytes32 Address, uint Shard, BlockBody Body);

/// <summary>A page of a listing.</summary>
sealed record CatalogPage(
    IReadOnlyList<FileRow> Files, IReadOnlyList<string> Prefixes, bool IsTruncated, string Next);

/// <summary>The buckets, names, files and blocks of one node. Point reads go to the shards' atoms. Listings use an
/// ordered index. Facts may come in any order and more than once.</summary>
sealed class ObjectCatalog
{
    readonly Func<AtomKey, AtomFact?> _known;
    readonly SortedDictionary<string, long> _buckets = new(Utf8Order.Instance);
    readonly Dictionary<string, IReadOnlyDictionary<Bytes32, string>> _bucketSettings = [];
    readonly Dictionary<string, BucketRules> _rules = [];
    readonly SortedDictionary<string, VersionIndex> _names = new(Utf8Order.Instance);
    readonly IndexDatabase _database;
    readonly OrderedIndex _bucketsWithKeys;
    readonly FileEdges _edges;
    readonly RemovedFiles _removed = new(1 << 18);

    // A file without block vertices is read in one step, so it is needed only briefly.
    readonly RemovedFiles _removedSmall = new(1 << 11);

    /// <param name="known">Looks up an atom as it was before the newest facts. Names, files and blocks are read through
    /// it instead of being copied here.</param>
    public ObjectCatalog(Func<AtomKey, AtomFact?> known)
        : this(known, new IndexDatabase())
    {
    }

    internal ObjectCatalog(Func<AtomKey, AtomFact?> known, IndexDatabase database)
    {
        (_known, _database, _edges) = (known, database, new FileEdges(database.Table("edges"), known));
        Uploads = new UploadIndex(database, known, bucket => TryGetBucket(bucket, out var created) ? created : null);
        _bucketsWithKeys = database.Table("buckets");
        foreach (var (key, _) in _bucketsWithKeys.Scan([]))
        {
            var bucket = Encoding.UTF8.GetString(key);
            if (new VersionIndex(database, bucket) is { HasRows: true } names) _names.Add(bucket, names);
            else _bucketsWithKeys.Remove(key);
        }
    }

    internal UploadIndex Uploads { get; }

    internal IntentIndex Intents { get; } = new();

    /// <summary>By subject.</summary>
    internal Dictionary<string, StorageQuota> Quotas { get; } = [];

    /// <summary>Whether the fact is kept in memory, and so must be applied again after a restart.</summary>
    internal static bool IsResident(AtomFact fact)
        => fact is { Alive: true, Content.TypeIri: Vocabulary.Bucket or StorageQuota.Type or WriteIntent.Type };

    /// <summary>Takes what a shard says about an atom. Other types are ignored.</summary>
    public void Apply(AtomFact fact)
    {
        switch (fact.Content.TypeIri)
        {
            case Vocabulary.Bucket when BucketBody.TryRead(fact.Content.Body.Span, out var bucket):
                _bucketSettings.Remove(bucket.Name);
                _rules.Remove(bucket.Name);
                if (fact.Settings.Count > 0)
                {
                    _bucketSettings.Add(bucket.Name, fact.Settings);
                    _rules.Add(bucket.Name, new BucketRules(bucket.Name, fact.Settings));
                }
                if (fact is { Alive: true, Register.Tag: ValueTag.I64 })
                    _buckets[bucket.Name] = fact.Register.AsI64();
                else
                    _buckets.Remove(bucket.Name);
                break;
            case Vocabulary.ObjectName when ObjectNameBody.TryRead(fact.Content.Body.Span, out var name):
                NamesOf(name.Bucket).Name(name.Key, fact.Target);
                break;
            case Vocabulary.File when !fact.Alive || fact.Settings.Count > 0:
                ApplyFile(fact);
                break;
            case Vocabulary.FileBlocks:
                ApplyEdge(fact);
                break;
            case UploadAtoms.UploadType or UploadAtoms.PartType:
                Uploads.Apply(fact);
                break;
            case StorageQuota.Type:
                StorageQuota.Apply(Quotas, fact);
                break;
            case WriteIntent.Type:
                Intents.Apply(fact);
                break;
            default:
                break;
        }
    }

    public bool TryGetBucket(string bucket, out long createdMs) => _buckets.TryGetValue(bucket, out createdMs);

    /// <summary>The bucket's settings by property, even if it was deleted.</summary>
    public IReadOnlyDictionary<Bytes32, string> SettingsOf(string bucket)
        => _bucketSettings.GetValueOrDefault(bucket) ?? AtomFact.NoSettings;

    public BucketRules RulesOf(string bucket) => _rules.GetValueOrDefault(bucket) ?? BucketRules.None;

    /// <summary>All buckets by name.</summary>
    public IEnumerable<BucketRow> Buckets() => _buckets.Select(pair => new BucketRow(pair.Key, pair.Value));

    public int BucketCount => _buckets.Count;

    /// <summary>Current objects, in buckets that exist.</summary>
    public int ObjectCount
        => _names.Where(pair => _buckets.ContainsKey(pair.Key)).Sum(pair => pair.Value.Current.Count);

    /// <summary>The hyperedges of a file.</summary>
    public IReadOnlyList<AtomKey> EdgesOf(Bytes32 file) => [.. _edges.KeysOf(file)];

    /// <summary>Whether any key of the bucket has a version.</summary>
    public bool HasObjects(string bucket) => _names.TryGetValue(bucket, out var names) && !names.IsEmpty;

    /// <summary>The address of a key's current File; null if there is none.</summary>
    public Bytes32? CurrentFile(string bucket, string key) => HistoryOf(bucket, key).Current;

    /// <summary>The state of a key, for a read or a change.</summary>
    /// <param name="bucket">The bucket's name.</param>
    /// <param name="key">The object's key.</param>
    /// <param name="version">The id of the target version; null for the newest.</param>
    /// <param name="own">A File that may be a version already.</param>
    public NameState StateOf(string bucket, string key, string? version = null, Bytes32? own = null)
    {
        var rules = RulesOf(bucket);
        if (HistoryOf(bucket, key) is not { Newest: { } newest } history)
            return new NameState(rules, null, false, null);
        var isThere = version is null || history.Contains(version);
        var meant = isThere ? RowOf(history.From(version).First()) : null;
        return new NameState(rules, meant, isThere && meant is null, history.Named)
        {
            Order = newest.Order,
            NamedEdges = history.Named is { } named ? EdgesOf(named) : [],
            MeantEdges = meant is null ? [] : EdgesOf(meant.File.Address),
            Own = own is { } file ? File(file) : null,
        };
    }

    /// <summary>A file that is alive; null also when its atom has not come yet.</summary>
    public FileRow? File(Bytes32 address)
        => _known(AtomKey.Vertex(Vocabulary.App, address))
            is { Alive: true, Content: { TypeIri: Vocabulary.File } file } fact
            && FileBody.TryRead(file.Body.Span, out var body)
            ? new FileRow(address, fact.Shard, body) { Settings = fact.Settings }
            : null;

    /// <summary>A file that is alive or was removed recently.</summary>
    public FileRow? FileToRead(Bytes32 address)
        => File(address) ?? _removed.File(address) ?? _removedSmall.File(address);

    /// <summary>A file's blocks in order; false when some of them, or their hyperedge, are not here.</summary>
    public bool TryGetBlocks(FileRow file, out IReadOnlyList<BlockRow> blocks)
    {
        var found = new List<BlockRow>();
        blocks = found;
        if (OnlyBlockOf(file) is { } only)
            found.Add(only);
        if (found.Count == file.Body.BlockCount)
            return true;
        if (TopEdgeOf(file) is not { } top || !AddBlocks(top, found))
            return false;
        foreach (var extent in top.Members.Where(member => member.Role == Vocabulary.RoleExtent))
        {
            if (_edges.Read(extent.Target) is not { } edge || !AddBlocks(edge, found))
                return false;
        }
        return (uint)found.Count == file.Body.BlockCount;
    }

    /// <summary>One block of a file; false when it is not here.</summary>
    public bool TryGetBlock(FileRow file, uint number, out BlockRow block)
    {
        block = default;
        if (OnlyBlockOf(file) is { } only)
        {
            block = only;
            return number == 0;
        }
        var removed = _removed.EdgesOf(file.Address);
        var edge = removed.FirstOrDefault(FileEdges.HasExtents) ?? TopEdgeOf(file)
            ?? (removed.Count > 0 ? removed[0] : null);
        if (edge is not null && FileEdges.HasExtents(edge))
        {
            var extent = edge.Members.FirstOrDefault(member => member.Role == Vocabulary.RoleExtent
                && member.Position == number / Vocabulary.EdgeBlocksMax).Target;
            edge = removed.FirstOrDefault(one => one.Key == extent) ?? _edges.Read(extent);
            number %= Vocabulary.EdgeBlocksMax;
        }
        return edge is not null && number + 1L < edge.Members.Count
            && TryReadBlock(edge.Members[(int)number + 1].Target, out block);
    }

    /// <summary>Lists keys in order, rolled up at the delimiter. A key whose File has not arrived is left out and
    /// reported in <paramref name="missing"/>: its shard lags, so retry after catching up.</summary>
    public CatalogPage List(
        string bucket, string prefix, string delimiter, string startAfter, int max, ICollection<Bytes32> missing)
    {
        var files = new List<FileRow>();
        var prefixes = new List<string>();
        var (last, truncated) = ("", false);
        if (_names.TryGetValue(bucket, out var names))
        {
            var from = startAfter;
            while (names.Current.NextAfter(from, prefix) is { } next)
            {
                var rolled = RolledUp(next.Key, prefix, delimiter);
                from = rolled is null ? next.Key : NameIndex.Later(next.Key, rolled + NameIndex.Beyond);
                // If the previous page ended with this prefix, skip all its keys.
                if (rolled is not null && (rolled == startAfter || rolled == last))
                    continue;
                if (files.Count + prefixes.Count + missing.Count >= max)
                {
                    truncated = max > 0;
                    break;
                }
                last = rolled ?? next.Key;
                if (rolled is not null) prefixes.Add(rolled);
                else if (File(next.File) is { } file) files.Add(file);
                else missing.Add(next.File);
            }
        }
        return new CatalogPage(files, prefixes, truncated, truncated ? last : "");
    }

    /// <summary>Lists all versions and delete markers.</summary>
    /// <param name="bucket">The bucket's name.</param>
    /// <param name="prefix">What the keys begin with.</param>
    /// <param name="delimiter">Empty for none.</param>
    /// <param name="after">The page starts after this version of this key; without a version, after the key.</param>
    /// <param name="max">Versions and prefixes together.</param>
    /// <param name="missing">Gets the Files that have not come yet.</param>
    public VersionPage ListVersions(
        string bucket, string prefix, string delimiter, (string Key, string Version) after, int max,
        ICollection<Bytes32> missing)
    {
        var (rows, prefixes, last) = (new List<VersionRow>(), new List<string>(), after);
        if (max == 0 || !_names.TryGetValue(bucket, out var names))
            return new VersionPage(rows, prefixes, false, "", "");
        var isInside = after.Version.Length > 0 && after.Key.StartsWith(prefix, StringComparison.Ordinal)
            && RolledUp(after.Key, prefix, delimiter) is null;
        var key = isInside ? after.Key : names.NextAfter(after.Key, prefix);
        while (key is not null)
        {
            var (rolled, history) = (RolledUp(key, prefix, delimiter), names.HistoryOf(key));
            var versions = isInside
                ? history.From(after.Version).Skip(history.Contains(after.Version) ? 1 : 0)
                : history.From(null);
            foreach (var version in versions.TakeWhile(_ => rolled != last.Key))
            {
                if (rows.Count + prefixes.Count >= max)
                    return new VersionPage(rows, prefixes, true, last.Key, last.Version);
                if (rolled is not null)
                {
                    prefixes.Add(rolled);
                    last = (rolled, "");
                }
                else if (RowOf(version) is { } row)
                {
                    rows.Add(row);
                    last = (key, row.File.VersionId);
                }
                else
                {
                    missing.Add(version.File);
                }
            }
            isInside = false;
            var skipsPrefix = rolled is not null && history.Newest is not null;
            key = names.NextAfter(skipsPrefix ? NameIndex.Later(key, rolled + NameIndex.Beyond) : key, prefix);
        }
        return new VersionPage(rows, prefixes, false, "", "");
    }

    /// <summary>Every version in a bucket, including those whose File is missing.</summary>
    internal IEnumerable<(string Key, Bytes32 File, bool IsNamed)> VersionsOf(string bucket)
    {
        if (!_names.TryGetValue(bucket, out var names))
            yield break;
        for (var key = names.NextAfter("", ""); key is not null; key = names.NextAfter(key, ""))
        {
            var history = names.HistoryOf(key);
            foreach (var version in history.From(null))
                yield return (key, version.File, version.File == history.Named);
        }
    }

    static string? RolledUp(string key, string prefix, string delimiter)
    {
        if (delimiter.Length == 0)
            return null;
        var at = key.IndexOf(delimiter, prefix.Length, StringComparison.Ordinal);
        return at < 0 ? null : key[..(at + delimiter.Length)];
    }

    static BlockRow? OnlyBlockOf(FileRow file)
        => file.Body.OnlyBlock is { } hash
            ? new BlockRow(file.Address, file.Shard,
                new BlockBody(new AtomId(Vocabulary.App, file.Address, 0), 0, (uint)file.Body.Size, hash, 0))
            : null;

    KeyHistory HistoryOf(string bucket, string key) => _names.TryGetValue(bucket, out var names) && !names.IsPlain(key)
        ? names.HistoryOf(key)
        : new KeyHistory(_known(AtomKey.Vertex(Vocabulary.App, Vocabulary.ObjectAddress(bucket, key)))?.Target);

    AtomContent? TopEdgeOf(FileRow file) => _edges.KeysOf(file.Address).Select(_edges.Read).FirstOrDefault();

    bool TryReadBlock(AtomKey key, out BlockRow block)
    {
        block = default;
        if (_known(key) is not { Alive: true, Content.TypeIri: Vocabulary.Block } fact
            || !BlockBody.TryRead(fact.Content.Body.Span, out var body))
            return false;
        block = new BlockRow(key.Id.Data, fact.Shard, body);
        return true;
    }

    VersionIndex NamesOf(string bucket)
    {
        if (!_names.TryGetValue(bucket, out var names))
        {
            _names.Add(bucket, names = new VersionIndex(_database, bucket));
            _bucketsWithKeys.Put(Encoding.UTF8.GetBytes(bucket), []);
        }
        return names;
    }

    VersionRow? RowOf(ListedVersion version) => File(version.File) is { } file
        ? new VersionRow(file, version.Newer, version.ReplacedMs, version.IsOnly)
        : null;

    void ApplyFile(AtomFact fact)
    {
        var address = fact.Content.Id.Data;
        var before = File(address);
        if (!fact.Alive && before is not null)
            (before.Body is { OnlyBlock: null, BlockCount: > 0 } ? _removed : _removedSmall).Add(before);
        if (before?.Mark is { } old)
            NamesOf(before.Body.Bucket).Mark(before.Body.Name, address, old, isThere: false);
        if (VersionMark.Of(fact.Settings) is { } mark && FileBody.TryRead(fact.Content.Body.Span, out var body))
            NamesOf(body.Bucket).Mark(body.Name, address, mark, fact.Alive);
    }

    bool AddBlocks(AtomContent edge, List<BlockRow> found)
    {
        foreach (var member in edge.Members.Where(member => member.Role == Vocabulary.RoleBlock))
        {
            if (!TryReadBlock(member.Target, out var block))
                return false;
            found.Add(block);
        }
        return true;
    }

    void ApplyEdge(AtomFact fact)
    {
        var file = fact.Content.Members[0].Target.Id.Data;
        if (fact.Alive)
            _edges.Add(file, fact.Content);
        else if (_edges.Remove(file, fact.Content))
            _removed.Add(file, fact.Content);
    }
}
