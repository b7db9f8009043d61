using System.Security.Cryptography;
using System.Text;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Tests.Fakes;

/// <summary>The file primitive in memory: what /user/os/files answers, without shards. One lock, real rules.</summary>
sealed class FakeFiles
{
    static readonly Instant _epoch = Instant.FromUnixMilliseconds(1_700_000_000_000);

    readonly Lock _lock = new();
    readonly SortedDictionary<string, SortedDictionary<string, Stored>> _buckets = new(StringComparer.Ordinal);
    readonly Dictionary<Bytes32, Upload> _uploads = [];
    readonly Dictionary<Bytes32, Stored> _versions = [];
    readonly Dictionary<string, BucketInfo> _settings = [];
    int _next;

    sealed record Stored(ObjectInfo Info, List<byte[]> Blocks);

    sealed record Part(byte[] Md5, ulong Size, List<byte[]> Blocks, string Checksum);

    sealed class Upload
    {
        public required BeginUpload Begun { get; init; }
        public (Bytes32 Upload, uint Part)? Parent { get; init; }
        public SortedDictionary<uint, byte[]> Blocks { get; } = [];
        public SortedDictionary<uint, Part> Parts { get; } = [];
    }

    /// <summary>Answers this instead of doing what is asked, when it is set and returns something.</summary>
    public Func<object, object?>? Fault { get; set; }

    /// <summary>What a question waits for before it is taken.</summary>
    public Func<object, Task> Pause { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Changes what is answered.</summary>
    public Func<object, object> Change { get; set; } = static answer => answer;

    public int OpenUploads
    {
        get
        {
            lock (_lock)
                return _uploads.Count;
        }
    }

    public object Answer(object message)
    {
        lock (_lock)
            return Change(Fault?.Invoke(message) ?? Do(message));
    }

    object Do(object message) => message switch
    {
        CreateBucket m => m.Bucket.Length < 3 || m.Bucket.Any(char.IsAsciiLetterUpper)
            ? Fail(FilesError.InvalidBucketName)
            : _buckets.TryAdd(m.Bucket, new(Utf8.Instance))
                ? new BucketCreated(m.Bucket, _epoch)
                : Fail(FilesError.BucketAlreadyOwned),
        DeleteBucket m => WithBucket(m.Bucket, bucket =>
        {
            if (bucket.Count > 0)
                return Fail(FilesError.BucketNotEmpty);
            _buckets.Remove(m.Bucket);
            _settings.Remove(m.Bucket);
            return new BucketDeleted(m.Bucket);
        }),
        HeadBucket m => WithBucket(m.Bucket, _ => SettingsOf(m.Bucket)),
        SetBucket m => WithBucket(m.Bucket, _ =>
        {
            var before = SettingsOf(m.Bucket);
            var texts = Enum.GetValues<BucketSetting>()
                .Select(one => (Key: one.Property(), Text: one == m.Setting ? m.Text : before.TextOf(one)))
                .Where(one => one.Text is not null).ToDictionary(one => one.Key, one => one.Text!);
            _settings[m.Bucket] = before with
            {
                Tags = texts.GetValueOrDefault(Vocabulary.Tags),
                Cors = texts.GetValueOrDefault(Vocabulary.Cors),
                Rules = new(m.Bucket, texts),
            };
            return new BucketSet(m.Bucket);
        }),
        SetTags m => WithObject(m.Bucket, m.Key, stored =>
        {
            _buckets[m.Bucket][m.Key] = stored with { Info = stored.Info with { Tags = m.Tags } };
            return new TagsSet(m.Bucket, m.Key);
        }),
        ListBuckets => new BucketList([.. _buckets.Keys.Select(name => new BucketInfo(name, _epoch))]),
        BeginUpload m => WithBucket(m.Bucket, _
            => Refusal(m.Bucket, m.Key, m.Condition) ?? new UploadBegun(Open(m, null)) as object),
        BeginPart m => _uploads.TryGetValue(m.UploadId, out var upload) && upload.Begun.Multipart
            ? new PartBegun(Open(upload.Begun, (m.UploadId, m.Part)))
            : Fail(FilesError.NoSuchUpload),
        StoreBlock m => Store(m),
        KeepUpload m => _uploads.ContainsKey(m.UploadId)
            ? new UploadKept(m.UploadId)
            : Fail(FilesError.NoSuchUpload),
        CompleteUpload m => Complete(m),
        CompletePart m => CompletePart(m),
        CompleteMultipart m => CompleteMultipart(m),
        AbortUpload m => _uploads.Remove(m.UploadId) ? new UploadAborted(m.UploadId) : Fail(FilesError.NoSuchUpload),
        ListParts m => _uploads.TryGetValue(m.UploadId, out var upload)
            ? Parts(upload, m)
            : Fail(FilesError.NoSuchUpload),
        ListUploads m => WithBucket(m.Bucket, _ =>
        {
            var open = _uploads.Where(pair => pair.Value.Begun is { Multipart: true } begun && begun.Bucket == m.Bucket
                    && pair.Value.Parent is null && m.Includes(begun.Key, pair.Key))
                .Select(pair => new UploadInfo(pair.Key, pair.Value.Begun.Key, _epoch))
                .OrderBy(one => one.Key, StringComparer.Ordinal).ThenBy(one => one.UploadId).ToList();
            return new UploadList([.. open.Take(m.Max)], open.Count > m.Max);
        }),
        HeadObject m => WithObject(m.Bucket, m.Key, stored => stored.Info),
        ReadBlock m => _versions.TryGetValue(m.Info.FileAddress, out var stored)
            ? new BlockRead(m.Number, stored.Blocks[(int)m.Number])
            : Fail(FilesError.NoSuchKey),
        DeleteObject m => WithBucket(m.Bucket, bucket =>
        {
            if (Refusal(m.Bucket, m.Key, m.Condition) is { } refused)
                return refused;
            bucket.Remove(m.Key);
            return new ObjectDeleted(m.Bucket, m.Key);
        }),
        ListObjects m => WithBucket(m.Bucket, bucket => List(bucket, m)),
        ListVersions m => WithBucket(m.Keys.Bucket, bucket => new VersionList(List(bucket, m.Keys), "null")),
        StatObject m => WithObject(m.Bucket, m.Key, stored => new ObjectStat(stored.Info, stored.Info.FileAddress, 3,
            [.. stored.Blocks.Select((block, i) => new BlockStat(
                (uint)i, new Bytes32(SHA256.HashData(block)), (uint)block.Length, 3, [Address(7)]))])),
        _ => throw new InvalidOperationException(message.GetType().Name),
    };

    BucketInfo SettingsOf(string bucket)
        => _settings.GetValueOrDefault(bucket) ?? new BucketInfo(bucket, _epoch);

    Bytes32 Open(BeginUpload begun, (Bytes32, uint)? parent)
    {
        var id = Address(++_next);
        _uploads.Add(id, new Upload { Begun = begun, Parent = parent });
        return id;
    }

    object Store(StoreBlock m)
    {
        if (!_uploads.TryGetValue(m.UploadId, out var upload))
            return Fail(FilesError.NoSuchUpload);
        if (m.Plaintext.Length is 0 or > FilesLimits.BlockBytes || !upload.Blocks.TryAdd(
            m.Number, m.Plaintext.ToArray()))
            return Fail(FilesError.InvalidBlock);
        return new BlockStored(m.Number);
    }

    object Complete(CompleteUpload m)
    {
        if (!_uploads.Remove(m.UploadId, out var upload))
            return Fail(FilesError.NoSuchUpload);
        if (Refusal(upload.Begun.Bucket, upload.Begun.Key, upload.Begun.Condition) is { } refused)
            return refused;
        var blocks = Whole(upload, m.Size);
        return Put(upload.Begun, Convert.ToHexStringLower(m.Md5), m.Size, blocks, null, m.Notes);
    }

    object CompletePart(CompletePart m)
    {
        if (!_uploads.Remove(m.PartUploadId, out var attempt) || attempt.Parent is not { } parent
            || !_uploads.TryGetValue(parent.Upload, out var upload))
            return Fail(FilesError.NoSuchUpload);
        upload.Parts[parent.Part] = new Part(m.Md5, m.Size, Whole(attempt, m.Size), m.Checksum);
        return new PartStored(parent.Part);
    }

    object CompleteMultipart(CompleteMultipart m)
    {
        if (!_uploads.TryGetValue(m.UploadId, out var upload))
            return Fail(FilesError.NoSuchUpload);
        var parts = new List<Part>();
        foreach (var reference in m.Parts)
        {
            if (!upload.Parts.TryGetValue(reference.Part, out var part) || !part.Md5.SequenceEqual(reference.Md5))
                return Fail(FilesError.InvalidPart);
            parts.Add(part);
        }
        if (parts.SkipLast(1).Any(part => part.Size < FilesLimits.PartBytesMin))
            return Fail(FilesError.PartTooSmall);
        if (Refusal(upload.Begun.Bucket, upload.Begun.Key, m.Condition) is { } refused)
            return refused;
        _uploads.Remove(m.UploadId);
        var md5 = MD5.HashData(parts.SelectMany(part => part.Md5).ToArray());
        return Put(upload.Begun, $"{Convert.ToHexStringLower(md5)}-{parts.Count}",
            (ulong)parts.Sum(part => (long)part.Size), [.. parts.SelectMany(part => part.Blocks)],
            [.. parts.Select(part => part.Size)], m.Notes);
    }

    static PartList Parts(Upload upload, ListParts m)
    {
        var all = upload.Parts.Where(pair => pair.Key > m.After).ToArray();
        return new PartList(upload.Begun.Bucket, upload.Begun.Key,
            [.. all.Take(m.Max).Select(pair => new PartInfo(pair.Key, pair.Value.Size, pair.Value.Md5, _epoch)
            {
                Checksum = pair.Value.Checksum,
            })], m.Max > 0 && all.Length > m.Max)
        { Metadata = upload.Begun.Metadata };
    }

    /// <summary>The blocks in order: dense, full but for the last, of the size told.</summary>
    static List<byte[]> Whole(Upload upload, ulong size)
    {
        var blocks = upload.Blocks.Values.ToList();
        Invariant.Require(upload.Blocks.Keys.SequenceEqual(Enumerable.Range(0, blocks.Count).Select(i => (uint)i)),
            "block numbers are dense");
        Invariant.Require(blocks.SkipLast(1).All(block => block.Length == FilesLimits.BlockBytes),
            "only the last block is shorter");
        Invariant.Require((ulong)blocks.Sum(block => (long)block.Length) == size, "the size is that of the blocks");
        return blocks;
    }

    ObjectStored Put(
        BeginUpload begun, string etag, ulong size, List<byte[]> blocks, ulong[]? parts,
        IReadOnlyDictionary<string, string> notes)
    {
        var metadata = begun.Metadata.Where(pair => !notes.ContainsKey(pair.Key)).Concat(notes).ToDictionary();
        var info = new ObjectInfo(begun.Bucket, begun.Key, size, etag, begun.ContentType,
            _epoch + TimeSpan.FromMilliseconds(1500), metadata, Address(++_next), (uint)blocks.Count, parts);
        var stored = new Stored(info, blocks);
        _buckets[begun.Bucket][begun.Key] = stored;
        _versions[info.FileAddress] = stored;
        return new ObjectStored(info);
    }

    static ObjectPage List(SortedDictionary<string, Stored> bucket, ListObjects m)
    {
        var items = new List<ObjectInfo>();
        var prefixes = new List<string>();
        var (last, truncated) = ("", false);
        foreach (var (key, stored) in bucket)
        {
            if (!key.StartsWith(m.Prefix, StringComparison.Ordinal))
                continue;
            var at = m.Delimiter.Length == 0 ? -1 : key.IndexOf(m.Delimiter, m.Prefix.Length, StringComparison.Ordinal);
            var name = at < 0 ? key : key[..(at + m.Delimiter.Length)];
            if (Utf8.Instance.Compare(name, m.StartAfter) <= 0 || prefixes.Contains(name))
                continue;
            if (items.Count + prefixes.Count == m.Max)
            {
                truncated = m.Max > 0;
                break;
            }
            last = name;
            if (at < 0)
                items.Add(stored.Info with { PartSizes = null });
            else
                prefixes.Add(name);
        }
        return new ObjectPage(items, prefixes, truncated, truncated ? last : "");
    }

    FilesFailed? Refusal(string bucket, string key, ObjectCondition condition)
        => condition.Check(_buckets[bucket].TryGetValue(key, out var stored) ? BodyOf(stored.Info) : null) switch
        {
            ConditionVerdict.Holds => null,
            ConditionVerdict.Missing => Fail(FilesError.NoSuchKey),
            _ => Fail(FilesError.ConditionFailed),
        };

    static FileBody BodyOf(ObjectInfo info)
        => new(info.Key, info.Size, "", info.Bucket, ETags.Number(Convert.FromHexString(info.ETag[..32])),
            info.PartSizes is not null, info.Modified.UnixMilliseconds, default,
            [.. (info.PartSizes ?? [info.Size]).Select(size => new Attempt(0, size))], []);

    object WithBucket(string name, Func<SortedDictionary<string, Stored>, object> then)
        => _buckets.TryGetValue(name, out var bucket) ? then(bucket) : Fail(FilesError.NoSuchBucket);

    object WithObject(string bucket, string key, Func<Stored, object> then)
        => WithBucket(bucket, found => found.TryGetValue(key, out var stored)
            ? then(stored)
            : Fail(FilesError.NoSuchKey));

    static FilesFailed Fail(FilesError error) => new(error, $"the answer is {error}");

    static Bytes32 Address(int number) => new(SHA256.HashData(BitConverter.GetBytes(number)));

    sealed class Utf8 : IComparer<string>
    {
        public static readonly Utf8 Instance = new();

        public int Compare(string? x, string? y)
            => Encoding.UTF8.GetBytes(x!).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(y!));
    }
}
