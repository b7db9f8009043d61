using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>The helper's own store, checkpoints and extents, in a real folder, but without a process or a mount. Where
/// a helper waits for an object, this fetches it in virtual time and repeats the operation.</summary>
sealed class StoreVolumeFile : IVolumeFile, IPageWriter
{
    static readonly TimeSpan CallTime = TimeSpan.FromMilliseconds(5);

    readonly Dictionary<string, ObjectWrites?> _fetched = [];
    readonly RecordChunk _codec = new();
    readonly LocalCopy _copy;
    readonly SnapshotServer _server;
    readonly ActorSystem _system;

    public StoreVolumeFile(string folder, bool isLogged, ActorSystem system)
    {
        (Folder, _system) = (Directory.CreateDirectory(folder).FullName, system);
        _copy = new(folder, isLogged)
        {
            Fetch = Fetch,
            FindPart = FindPart,
            Now = () => system.Scheduler.MonotonicClock.Ticks,
            DiskOf = _ => Disk(),
        };
        _server = new(_copy, new());
        Extents = new ExtentClient(CallAsync, () => _copy.Usage, () => system.Scheduler.Now);
    }

    /// <summary>Runs before each call to the extents.</summary>
    public Func<ExtentRequest, Task>? OnRequest { get; init; }

    /// <summary>Otherwise its batches have all content in their records.</summary>
    public bool HasBulk { get; init; }

    /// <summary>What a replay measures.</summary>
    public Func<(long Free, long Total)> Disk { get; set; } = static () => (1L << 40, 1L << 40);

    /// <summary>The objects that reads, writes and replays have needed.</summary>
    public List<string> Fetched { get; } = [];

    /// <summary>The size of all that has been fetched for them.</summary>
    public long FetchedBytes { get; private set; }

    public bool IsClosed { get; private set; }

    public string Folder { get; }

    public IVolumeExtents Extents { get; }

    public VolumeState State => _copy.Settle();

    public DatabaseImage Image => State.ToImage();

    public bool HasGaps => _copy.Usage.HasGaps;

    public long WalBytes => 0;

    public long BytesMax { get; set; }

    public Action? OnRoundWanted { get; set; }

    LocalCopy Copy
    {
        get
        {
            _copy.Shares = Extents.Source is not null;
            return IsClosed ? throw DatabaseException.Unavailable("its helper has ended") : _copy;
        }
    }

    /// <param name="operation">It must be repeatable.</param>
    public async Task UseAsync(Action<VolumeTree> operation)
    {
        while (TryRun(operation) is { } key)
        {
            while (Copy.Store.Extents.Objects.GetValueOrDefault(key) is { } source && Copy.AwaitsRound(source))
                await _system.Delay(CallTime);
            Fetched.Add(ObjectPart.Parse(key)?.Key ?? key);
            try
            {
                var answer = await Extents.FetchAsync(key);
                (_fetched[key], FetchedBytes) = (
                    ObjectWrites.OfFetch(key, _codec, answer.Span), FetchedBytes + answer.Length);
            }
            catch (DatabaseException)
            {
                _fetched[key] = null;
            }
        }
    }

    public Task<VolumeCheckpoint?> ResumeAsync() => Task.FromResult(Copy.Resume());

    public Task<bool> TryReuseAsync(DatabaseImage image) => Task.FromResult(Copy.TryReuse(image));

    public Task<bool> TrySaveAsync(VolumeCheckpoint checkpoint) => Task.FromResult(Copy.TrySave(checkpoint));

    public void KeepCopy(bool isLastCopy) => LastCopies.Mark(Folder, isLastCopy);

    public Task RestoreAsync(Func<IPageWriter, Task> write)
    {
        Copy.Clear();
        return write(this);
    }

    public Task ReplayAsync(Func<IPageWriter, Task> write) => write(this);

    public Task WriteAsync(DatabaseImage image, ReadOnlyMemory<byte> chunk)
        => chunk.IsEmpty ? Task.CompletedTask : UseAsync(_ => Copy.Replay(_codec.Decode(chunk.Span)));

    public Task BeginBulkAsync(BatchObjects batch) => UseAsync(tree => tree.Store.Batch = batch);

    public Task CloseGapsAsync(DatabaseImage image) => UseAsync(_ => Copy.CloseGaps(image));

    public Task<IPageReader?> ReadChangesAsync(CheckpointMode checkpoint) => ReadRoundAsync(true, allowsBulk: false);

    public Task<IPageReader?> ReadRoundAsync(bool hasOutput, bool allowsBulk)
    {
        Copy.TakeChanges(allowsBulk && HasBulk);
        var chunks = new Queue<(byte[], bool)>();
        while (Copy.Taken.Bytes > 0 && Copy.Taken.Next(_codec) is var chunk)
            chunks.Enqueue((chunk.Content.ToArray(), chunk.IsBulk));
        return Task.FromResult<IPageReader?>(chunks.Count == 0 ? null : new Reader(Image, chunks));
    }

    public IPageReader ReadSnapshot()
    {
        var chunks = new Queue<(byte[], bool)>();
        for (var verb = VolumeVerb.FirstOfSnapshot; ; verb = VolumeVerb.NextOfSnapshot)
        {
            var (reply, chunk) = _server.Answer(new(verb, 0, null), default);
            chunks.Enqueue((chunk.ToArray(), false));
            if (!reply.HasMore)
                return new Reader(Image, chunks);
        }
    }

    public Task AttachAsync() => Task.FromResult(_copy.IsAttached = true);

    public void Detach() => _copy.IsAttached = false;

    public Task JudgeWritesAsync(Doubt doubt) => UseAsync(_ => Copy.JudgeWrites(doubt));

    public Task<NamedFiles> EndRescueAsync(bool mends) => Task.FromResult(Copy.EndRescue(mends));

    public Task<string> SaveArchiveAsync() => Task.FromResult("saved.tar");

    public Task ImportAsync(string folder, Stream tar) => throw new NotSupportedException();

    public Task ExportAsync(string folder, Stream tar) => throw new NotSupportedException();

    public Task<long> SizeOfAsync(string path) => throw new NotSupportedException();

    public Task<bool> TryReadFileAsync(string path, Stream content) => throw new NotSupportedException();

    public Task WriteFileAsync(string path, Stream? content) => throw new NotSupportedException();

    public Task<VolumeAccess> AccessAsync() => throw new NotSupportedException();

    public void Dispose()
    {
        IsClosed = true;
        _copy.Content.CloseAll();
    }

    /// <returns>The key of an object that it needs first.</returns>
    string? TryRun(Action<VolumeTree> operation)
    {
        try
        {
            operation(new(Copy.Files));
            _fetched.Clear();
            return null;
        }
        catch (UnreadableExtentException absent)
        {
            if (!absent.IsDamage)
                return absent.Key;
            _fetched.Clear();
            throw DatabaseException.Damaged(absent.Message);
        }
        catch (Refusal full) when (full.Code == Refusal.DiskFull)
        {
            throw DatabaseException.DiskFull();
        }
    }

    ObjectWrites? FindPart(Extent extent)
        => _copy.Store.IsReplaying || _fetched.ContainsKey(extent.Source.Key)
            || BulkParts.NameOf(extent) is not { } name ? null
            : _fetched.TryGetValue(name, out var part) ? part : throw new UnreadableExtentException(name, false);

    ObjectWrites Fetch(string key)
        => _fetched.GetValueOrDefault(key) ?? throw new UnreadableExtentException(key, _fetched.ContainsKey(key));

    async Task<VolumeAnswer> CallAsync(byte[] request, ReadOnlyMemory<byte> chunk)
    {
        byte[] body = [.. request, .. chunk.Span];
        await _system.Delay(CallTime);
        await (OnRequest?.Invoke(VolumeJson.Decode<ExtentRequest>(request)) ?? Task.CompletedTask);
        var header = new VolumeRequest(VolumeVerb.Extents, 0, null) { HeadBytes = request.Length };
        header = header with { Shares = Copy.Shares };
        var (reply, result) = _server.Answer(header, body);
        return reply.IsRefused && VolumeJson.Decode<VolumeRefusal>(result.Span) is var refusal
            ? throw new Refusal(refusal.Code, refusal.Message) : new(reply, result.ToArray());
    }

    sealed class Reader(DatabaseImage image, Queue<(byte[] Content, bool IsBulk)> chunks) : IPageReader
    {
        public DatabaseImage Image => image;

        public int Pages { get; } = (int)BlockEditor.BlocksOf(chunks.Sum(one => one.Content.Length));

        public bool HasMore => chunks.Count > 0;

        public bool IsBulk { get; private set; }

        public Task<ReadOnlyMemory<byte>> ReadAsync()
        {
            (var content, IsBulk) = chunks.TryDequeue(out var chunk) ? chunk : ([], false);
            return Task.FromResult<ReadOnlyMemory<byte>>(content);
        }
    }
}

/// <summary>The copies of one life of a node.</summary>
/// <param name="open">Those of all nodes, by folder.</param>
sealed class StoreVolumeFiles(
    string root, ActorSystem system, Dictionary<string, StoreVolumeFile> open, Func<ExtentRequest, Task> onRequest)
    : IVolumeFiles
{
    /// <inheritdoc cref="StoreVolumeFile.HasBulk"/>
    public bool HasBulk { get; init; }

    public Task<string?> FindProblemAsync(CancellationToken cancel) => Task.FromResult<string?>(null);

    public bool HasCopy(long serial) => open.ContainsKey($"{root}/{serial}");

    public bool HasPlainCopy(long serial) => new SetAsideContent($"{root}/{serial}").IsProtected;

    public void KeepCopy(long serial) => LastCopies.Mark($"{root}/{serial}", isLastCopy: true);

    public IVolumeFile Open(long serial)
    {
        var folder = $"{root}/{serial}";
        open.GetValueOrDefault(folder)?.Dispose();
        return open[folder] = new(folder, isLogged: true, system) { OnRequest = onRequest, HasBulk = HasBulk };
    }

    public IVolumeFile OpenConfined() => OpenTemporary();

    public IVolumeFile OpenTemporary() => throw new NotSupportedException();

    public Task DeleteAsync(Func<long, bool> isRemoved)
    {
        foreach (var (folder, file) in open.Where(one => Path.GetDirectoryName(one.Key) == root).ToList())
        {
            if (!isRemoved(long.Parse(Path.GetFileName(folder), provider: null)))
                continue;
            file.Dispose();
            open.Remove(folder);
            FileTree.Delete(folder);
        }
        return Task.CompletedTask;
    }
}
