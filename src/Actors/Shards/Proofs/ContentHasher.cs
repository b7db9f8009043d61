using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>Hash a shard's content at a cut. Answer: <see cref="ContentHashed"/>.</summary>
/// <param name="Cut">Which cut.</param>
/// <param name="Layout">Its blobs.</param>
sealed record HashContent(VersionVector Cut, ChunkLayout Layout);

/// <summary>Tree is null if a blob was unavailable.</summary>
sealed record ContentHashed(VersionVector Cut, IChunkTree? Tree, string Reason)
{
    public bool IsTrie { get; init; }
}

/// <summary>Builds the chunk trees of entries below chain level 6, outside the shard actor. The hashes are saved in a
/// blob store note, so a restart reads only newer blobs.</summary>
sealed class ContentHasher : ReceiveActor
{
    /// <summary>The note is saved after this many new reads (one per blob plus one per 64 KiB), provided that they are
    /// at least 1/NewShare of a full pass.</summary>
    const long NewMin = 1024;
    const long NewShare = 8;

    readonly IndexDatabase _scratch;
    readonly BlobTrees _trees;
    readonly IBlobStore _store;
    readonly ShardSettings _settings;
    readonly IActorRef _blobs;
    readonly string _note;
    bool _isRecalled;
    long _new;

    public ContentHasher(ShardSettings settings, uint shard, IActorRef blobs)
    {
        _scratch = settings.Indexes.Open(new IndexName("trees", shard));
        (_note, _trees) = (NoteOf(settings, shard), new BlobTrees(settings.Indexes, _scratch));
        (_store, _settings, _blobs) = (settings.Blobs, settings, blobs);
        ReceiveAsync(Background.Handler<HashContent>(async message =>
        {
            var sender = Sender;
            sender.Tell(await TryHashAsync(message));
        }));
    }

    public static Props Props(ShardSettings settings, uint shard, IActorRef blobs)
        => NodeProps.Of(() => new ContentHasher(settings, shard, blobs));

    /// <summary>Clears the saved hashes of a shard that is retired or has a trie.</summary>
    public static Task ForgetAsync(ShardSettings settings, uint shard)
        => ClearAsync(settings.Blobs, NoteOf(settings, shard), 0);

    protected override void PostStop()
    {
        _scratch.Clear();
        _scratch.Close();
    }

    static async Task ClearAsync(IBlobStore store, string note, int firstPart)
    {
        for (var part = firstPart; await store.NoteAsync(PartOf(note, part)) is { Length: > 0 }; part++)
            await store.KeepNoteAsync(PartOf(note, part), ReadOnlyMemory<byte>.Empty);
    }

    // Each part is valid by itself, so parts of different ages may be mixed.
    static string PartOf(string note, int part) => part == 0 ? note : $"{note}-{part}";

    static string NoteOf(ShardSettings settings, uint shard) => $"{settings.App}-{shard}";

    // Whoever waits for the hashes is always answered.
    async Task<ContentHashed> TryHashAsync(HashContent message)
    {
        try
        {
            return await HashAsync(message);
        }
        catch (IndexDamagedException e)
        {
            _scratch.Clear();
            return new ContentHashed(message.Cut, null, e.Message);
        }
    }

    async Task<ContentHashed> HashAsync(HashContent message)
    {
        await RecallAsync(message.Layout);
        var hashing = new BlobHashing(_settings, _blobs);
        foreach (var blob in _trees.Lacking(message.Layout))
        {
            _new += ReadsOf(1, blob.Size);
            if (await hashing.TreeOfAsync(blob) is not { } tree)
                return new ContentHashed(message.Cut, null, $"block {blob.Hash.ToShortString()} is missing");
            _trees.Add(blob, tree);
        }
        var content = _trees.Build(message.Layout);
        if (_new >= Math.Max(NewMin, ReadsOf(message.Layout.BlobCount, message.Layout.Bytes) / NewShare))
            await NoteAsync();
        return new ContentHashed(message.Cut, content, "");
    }

    async Task RecallAsync(ChunkLayout layout)
    {
        if (_isRecalled)
            return;
        _isRecalled = true;
        try
        {
            var (next, mayBeLost) = (0, await _store.MayHaveLostBlobsAsync());
            for (var part = 0; await _store.NoteAsync(PartOf(_note, part)) is { Length: > 0 } bytes; part++)
            {
                var trees = new List<(BlobRef, PrunedTree)>();
                foreach (var (blob, tree) in BlobTrees.Read(bytes))
                {
                    // A missing blob is left out, so that reading it triggers a repair.
                    if (!mayBeLost || await _store.ContainsAsync(blob.Hash))
                        trees.Add((blob, tree));
                }
                next = _trees.Recall(layout, next, trees);
            }
        }
        catch (BlobStoreException)
        {
            // Without the note every blob is hashed again.
        }
    }

    async Task NoteAsync()
    {
        _new = 0;
        try
        {
            var parts = 0;
            foreach (var bytes in _trees.ToParts())
                await _store.KeepNoteAsync(PartOf(_note, parts++), bytes);
            await ClearAsync(_store, _note, parts);
        }
        catch (BlobStoreException)
        {
            // The next start takes longer.
        }
    }

    static long ReadsOf(int blobs, ulong bytes) => blobs + (long)(bytes / ChunkLayout.RunBytes);
}
