using System.Security.Cryptography;
using System.Text;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.Durability;

sealed record ObjectPath(string Bucket, string Key)
{
    /// <summary>All writes to it are conditional.</summary>
    public bool IsConditional { get; init; }

    public override string ToString() => $"{Bucket}/{Key}";
}

/// <summary>Makes object requests as the S3 gateway does, records them, and checks each object's history.</summary>
sealed class ObjectClient
{
    public const string Survive = "objects-survive", Intact = "objects-intact",
        WritesLinearizable = "conditional-writes-linearizable", ReadsLinearizable = "reads-linearizable";

    readonly Cluster _cluster;
    readonly List<ObjectPath> _paths = [];
    readonly Dictionary<string, byte[]> _contents = [];
    readonly Dictionary<string, string> _valuesByETag = [];
    int _puts;

    public ObjectClient(Cluster cluster)
    {
        _cluster = cluster;
        var audited = new HashSet<(SimNode, ObjectPath)>();
        cluster.Audits.Add(() => AuditAsync(cluster.Nodes, audited));
        cluster.Rereads.Add(() => AuditAsync([cluster.Nodes[^1]], []));
    }

    /// <summary>Makes unique content and returns its name.</summary>
    public string NewValue(int bytes)
    {
        var value = _cluster.NewName("v");
        _contents[value] = Encoding.ASCII.GetBytes(value.PadRight(bytes));
        _valuesByETag[Convert.ToHexStringLower(Md5Of(value))] = value;
        _valuesByETag[$"{Convert.ToHexStringLower(MD5.HashData(Md5Of(value)))}-1"] = value;
        return value;
    }

    public async Task<Operation> PutAsync(SimNode node, ObjectPath path, string value, string? expected = null)
    {
        var write = Begin(path, OperationKind.Write, node, value, expected);
        var begin = new BeginUpload(path.Bucket, path.Key, "", FilesLimits.NoNotes) { Condition = Condition(expected) };
        // Every fourth object takes the path of the large ones.
        if (++_puts % 4 != 0 && _contents[value].Length <= PutSmallObject.BytesMax)
        {
            var put = await _cluster.FilesAsync(
                node, new PutSmallObject(begin, _contents[value], Md5Of(value), FilesLimits.NoNotes));
            if (put is not SmallObjectPut { Stored: null })
                return Finish(path, write, (put as SmallObjectPut)?.Stored ?? put);
        }
        var answer = await _cluster.FilesAsync(node, begin);
        if (answer is not UploadBegun { UploadId: var upload }
            || (answer = await StoreAsync(node, upload, value)) is not BlockStored)
            return Finish(path, write, answer, OperationResult.Aborted);
        return Finish(path, write, await _cluster.FilesAsync(
            node, new CompleteUpload(upload, Md5Of(value), (ulong)_contents[value].Length)));
    }

    public async Task<Operation> DeleteAsync(SimNode node, ObjectPath path)
    {
        var write = Begin(path, OperationKind.Write, node, Operation.Absent);
        return Finish(path, write, await _cluster.FilesAsync(node, new DeleteObject(path.Bucket, path.Key)));
    }

    /// <summary>Stores or replaces the only part of a multipart upload.</summary>
    public async Task<bool> PutPartAsync(SimNode node, Bytes32 upload, string value)
        => await _cluster.FilesAsync(node, new BeginPart(upload, 1)) is PartBegun { PartUploadId: var part }
            && await StoreAsync(node, part, value) is BlockStored
            && await _cluster.FilesAsync(node, new CompletePart(part, Md5Of(value), (ulong)_contents[value].Length))
                is PartStored;

    public async Task<Operation> CompleteAsync(
        SimNode node, ObjectPath path, Bytes32 upload, string value, string? expected)
    {
        var write = Begin(path, OperationKind.Write, node, value, expected);
        return Finish(path, write, await _cluster.FilesAsync(
            node, new CompleteMultipart(upload, [new(1, Md5Of(value))]) { Condition = Condition(expected) }));
    }

    /// <returns>An operation with a remark if the metadata or the content could not be read.</returns>
    public async Task<Operation> GetAsync(SimNode node, ObjectPath path)
    {
        var read = Begin(path, OperationKind.Read, node, "");
        var answer = await _cluster.FilesAsync(node, new HeadObject(path.Bucket, path.Key));
        if (answer is FilesFailed { Error: FilesError.NoSuchKey or FilesError.NoSuchBucket })
            return Observe(path, read, null);
        if (answer is not ObjectInfo info)
            return Finish(path, read, answer, OperationResult.Aborted);
        Observe(path, read, info);
        answer = await _cluster.FilesAsync(node, new ReadBlock(info, 0));
        if (answer is not BlockRead block)
            read.Remark = $"content: {Describe(answer)}";
        else if (!block.Plaintext.Span.SequenceEqual(_contents.GetValueOrDefault(read.Value)))
            _cluster.Check(Intact, $"{path}", $"{read} returned bytes that do not match its ETag");
        return read;
    }

    /// <summary>A listing counts as a read of every key that was ever used in the bucket. It may show undecided
    /// conditional writes, so it is not held to linearizability.</summary>
    public async Task ListAsync(SimNode node, string bucket)
    {
        var reads = _paths.FindAll(path => path.Bucket == bucket && !path.IsConditional)
            .ConvertAll(path => (path, Begin(path, OperationKind.Read, node, "")));
        var answer = await _cluster.FilesAsync(node, new ListObjects(bucket, "", "", "", FilesLimits.ListItemsMax));
        foreach (var (path, read) in reads)
        {
            read.Remark = "listing";
            if (answer is ObjectPage { IsTruncated: false } page)
                Observe(path, read, page.Items.FirstOrDefault(item => item.Key == path.Key));
            else
                _cluster.History($"{path}").Remove(read);
        }
    }

    static string Describe(object? answer)
        => answer is FilesFailed failed ? $"{failed.Error}: {failed.Message}" : $"{answer ?? "no answer"}";

    byte[] Md5Of(string value) => MD5.HashData(_contents[value]);

    Task<object?> StoreAsync(SimNode node, Bytes32 upload, string value)
        => _cluster.FilesAsync(node, new StoreBlock(upload, 0, _contents[value]));

    ObjectCondition Condition(string? expected) => expected switch
    {
        null => ObjectCondition.None,
        Operation.Absent => new() { NoneMatch = [ObjectCondition.Any] },
        _ => new() { Match = [Convert.ToHexStringLower(Md5Of(expected))] },
    };

    Operation Begin(ObjectPath path, OperationKind kind, SimNode node, string value, string? expected = null)
    {
        if (_cluster.History($"{path}").Count == 0)
            _paths.Add(path);
        return _cluster.Begin($"{path}", kind, node, value, expected);
    }

    Operation Observe(ObjectPath path, Operation read, ObjectInfo? info)
    {
        read.Value = info is null ? Operation.Absent : _valuesByETag.GetValueOrDefault(info.ETag, info.ETag);
        read.Finish(OperationResult.Ok, _cluster.World.Now);
        Check(path);
        return read;
    }

    Operation Finish(
        ObjectPath path, Operation operation, object? answer, OperationResult otherwise = OperationResult.Unknown)
    {
        operation.Finish(answer switch
        {
            ObjectStored or ObjectDeleted => OperationResult.Ok,
            FilesFailed { Error: FilesError.ConditionFailed or FilesError.NoSuchKey } => OperationResult.Conflict,
            FilesFailed { Error: FilesError.NoSuchBucket } => OperationResult.Aborted,
            _ => otherwise,
        }, _cluster.World.Now);
        operation.Remark = operation.IsOk ? null : Describe(answer);
        Check(path);
        return operation;
    }

    void Check(ObjectPath path)
    {
        var subject = $"{path}";
        var history = _cluster.History(subject);
        if (!path.IsConditional)
        {
            _cluster.Check(Survive, subject, HistoryChecks.Register(history));
        }
        else if (HistoryChecks.CompareAndSwap(history, includeReads: true) is { } violation)
        {
            _cluster.Check(WritesLinearizable, subject, HistoryChecks.CompareAndSwap(history, includeReads: false));
            _cluster.Check(ReadsLinearizable, subject, violation);
        }
    }

    async Task<string?> AuditAsync(IReadOnlyList<SimNode> nodes, HashSet<(SimNode, ObjectPath)> audited)
    {
        foreach (var node in nodes)
        {
            foreach (var paths in _paths.FindAll(path => !audited.Contains((node, path))).Chunk(32))
            {
                var reads = await Task.WhenAll(paths.Select(path => GetAsync(node, path)));
                foreach (var (path, read) in paths.Zip(reads))
                {
                    if (read.Remark is not null)
                        return $"{_cluster.Suspect = $"{path}"} is unreadable: {read}";
                    audited.Add((node, path));
                }
            }
        }
        return null;
    }
}
