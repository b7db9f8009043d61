namespace QuilActors.Sandbox.Volumes;

enum PieceVerb { Index, Adopt, Select, Apply, ShrinkSetAside, DropSetAside, BeginSnapshot, ReadSnapshot, EndSnapshot }

/// <summary>A call of <see cref="IVolumePieces"/>. It precedes the chunk in a body.</summary>
/// <param name="Number">A sequence, an offset, a bound or the id of a snapshot.</param>
sealed record PieceRequest(PieceVerb Verb, string Key = "", long Number = 0, bool IsFirst = false)
{
    public ObjectChoice Choice { get; init; }

    public PieceAction Action { get; init; }

    public SnapshotPart Part { get; init; }

    /// <inheritdoc cref="PieceTable.Now"/>
    public long Time { get; init; }
}

/// <summary>The node's side of <see cref="PieceServer"/>.</summary>
/// <param name="call">Sends an encoded request and a chunk.</param>
sealed class PieceClient(
    Func<byte[], ReadOnlyMemory<byte>, Task<(VolumeReply Reply, byte[] Body)>> call, Func<PieceUsage> usage,
    Func<DateTimeOffset> now) : IVolumePieces
{
    long _snapshots;

    public PieceUsage Usage => usage();

    public Func<string, Task<ReadOnlyMemory<byte>>>? Source { get; set; }

    public Task IndexAsync(string key, long sequence, ReadOnlyMemory<byte> chunk)
        => CallAsync(new(PieceVerb.Index, key, sequence), chunk);

    public async Task<int?> AdoptAsync(ReadOnlyMemory<byte> chunk, bool isFirst, int from)
        => await AskAsync<long>(new(PieceVerb.Adopt, "", from, isFirst), chunk) is > 0 and var next ? (int)next : null;

    public async Task<List<SelectedObject>> SelectAsync(ObjectChoice choice, long bound)
    {
        var (all, request) = (new List<SelectedObject>(), new PieceRequest(PieceVerb.Select, "", bound));
        while (await AskAsync<SelectedObject[]>(request with { Choice = choice, IsFirst = all is [] })
            is [_, ..] page)
            all.AddRange(page);
        return all;
    }

    public Task<bool> ApplyAsync(PieceAction action, string key, ReadOnlyMemory<byte> chunk)
        => AskAsync<bool>(new(PieceVerb.Apply, key) { Action = action }, chunk);

    public Task DropSetAsideAsync(bool keepsDamaged)
        => CallAsync(new(keepsDamaged ? PieceVerb.ShrinkSetAside : PieceVerb.DropSetAside));

    public async Task<ISharedSnapshot> BeginSnapshotAsync()
    {
        var id = Interlocked.Increment(ref _snapshots);
        await CallAsync(new(PieceVerb.BeginSnapshot, Number: id));
        return new Snapshot(this, id);
    }

    Task<(VolumeReply Reply, byte[] Body)> CallAsync(PieceRequest request, ReadOnlyMemory<byte> chunk = default)
        => call(VolumeJson.Encode(request with { Time = now().ToUnixTimeSeconds() }), chunk);

    async Task<T> AskAsync<T>(PieceRequest request, ReadOnlyMemory<byte> chunk = default)
        => VolumeJson.Decode<T>((await CallAsync(request, chunk)).Body);

    sealed class Snapshot(PieceClient client, long id) : ISharedSnapshot
    {
        public IPageReader Read(SnapshotPart part, string prefix)
            => new PartReader(client, new(PieceVerb.ReadSnapshot, prefix, id, IsFirst: true) { Part = part });

        public Task<string?> EndAsync() => client.AskAsync<string?>(new(PieceVerb.EndSnapshot, Number: id));
    }

    sealed class PartReader(PieceClient client, PieceRequest request) : IPageReader
    {
        public DatabaseImage Image { get; private set; }

        public int Pages => 0;

        public bool HasMore { get; private set; } = true;

        public async Task<byte[]> ReadAsync()
        {
            var (reply, chunk) = await client.CallAsync(request);
            (request, Image, HasMore) = (request with { IsFirst = false }, reply.State.ToImage(), chunk.Length > 0);
            return chunk;
        }
    }
}
