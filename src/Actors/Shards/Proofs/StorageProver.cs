using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>To a shard's prover: walk the challenge over this content and answer <paramref name="ReplyTo"/>.</summary>
/// <param name="Index">The index proof, which the shard has made from its memory.</param>
sealed record ProveChunks(
    ProveStorage Challenge, IChunkTree Tree, IActorRef ReplyTo, ReadOnlyMemory<byte> Index = default);

/// <summary>Answers the storage challenges of one shard. Chunks are read in sequence because each determines the next;
/// the run that contains a chunk is read and hashed once.</summary>
sealed class StorageProver : ReceiveActor, IInspectable
{
    readonly byte[] _run = new byte[ChunkLayout.RunBytes];
    readonly IBlobStore _store;
    readonly IActorRef _blobs;
    long _proved, _missed;
    string? _last;

    public StorageProver(IBlobStore store, IActorRef blobs)
    {
        _store = store;
        _blobs = blobs;
        ReceiveAsync(Background.Handler<ProveChunks>(async message =>
        {
            var answer = await ProveAsync(message);
            var failure = (answer as StorageMissing)?.Reason;
            _ = failure is null ? _proved++ : _missed++;
            _last = $"frame {message.Challenge.Frame}: {failure ?? "proved"}";
            message.ReplyTo.Tell(answer);
        }));
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new SortedDictionary<string, object?>
    {
        ["challenges proved"] = _proved,
        ["challenges missed"] = _missed,
        ["last challenge"] = _last,
    };

    public static Props Props(IBlobStore store, IActorRef blobs)
        => NodeProps.Of(() => new StorageProver(store, blobs));

    async Task<object> ProveAsync(ProveChunks message)
    {
        var (challenge, tree) = (message.Challenge, message.Tree);
        var entry = challenge.Entry;
        var seed = challenge.Seed();
        var walk = new StorageChallenge(seed, entry.LeafCount, challenge.Steps);
        var opened = new List<OpenedChunk>();
        while (walk.NextIndex is { } index)
        {
            if (tree.Locate(index, seed) is not { } at)
                return new StorageMissing(challenge.Frame, entry.ShardId, "the entry's hashes are no longer stored");
            var known = opened.Find(one => (one.Location.Blob, one.Location.Run) == (at.Blob, at.Run))?.Leaves;
            var leaves = known is null ? await RunAsync(at) : await ChunkAsync(at, known[at.Place]) ? known : null;
            if (leaves is null)
            {
                return new StorageMissing(challenge.Frame, entry.ShardId,
                    $"the block that contains chunk {index} is missing or damaged, or cannot be read");
            }
            opened.Add(new OpenedChunk(index, at, leaves));
            walk.Give(Chunk(at).ToArray());
        }
        return new StorageProved(challenge.Frame, entry.ShardId,
            walk.ToBody(entry, _ => tree.Prove([.. opened.OrderBy(static one => one.Index)])), message.Index);
    }

    // Reading a whole block repairs it from another replica if it is missing or damaged.
    async Task<Bytes32[]?> RunAsync(ChunkLocation at)
    {
        var bytes = Run(at);
        return await LeavesAsync(StoredAsync) ?? await LeavesAsync(RepairedAsync);

        async Task<Bytes32[]?> LeavesAsync(Func<BlobRef, long, Memory<byte>, Task<bool>> read)
        {
            var leaves = await read(at.Blob, at.Run * (long)_run.Length, bytes)
                ? ChunkLayout.LeafHashes(at.Run, bytes.Span)
                : [];
            return at.Tree.Holds(at.Run, leaves) ? leaves : null;
        }
    }

    async Task<bool> ChunkAsync(ChunkLocation at, Bytes32 leaf)
    {
        var (bytes, offset) = (Chunk(at), (long)at.Chunk * ChunkLayout.ChunkBytes);
        return await IsReadAsync(StoredAsync) || await IsReadAsync(RepairedAsync);

        async Task<bool> IsReadAsync(Func<BlobRef, long, Memory<byte>, Task<bool>> read)
            => await read(at.Blob, offset, bytes) && ChunkLayout.LeafHash(at.Run, at.Place, bytes.Span) == leaf;
    }

    Memory<byte> Run(ChunkLocation at)
        => _run.AsMemory(0, (int)Math.Min(_run.Length, at.Blob.Size - at.Run * (long)_run.Length));

    Memory<byte> Chunk(ChunkLocation at)
    {
        var rest = Run(at)[(at.Place * ChunkLayout.ChunkBytes)..];
        return rest[..Math.Min(rest.Length, ChunkLayout.ChunkBytes)];
    }

    async Task<bool> StoredAsync(BlobRef blob, long offset, Memory<byte> destination)
    {
        try
        {
            return await _store.ReadAsync(blob.Hash, offset, destination) == destination.Length;
        }
        catch (BlobStoreException)
        {
            return false;
        }
    }

    async Task<bool> RepairedAsync(BlobRef blob, long offset, Memory<byte> destination)
    {
        try
        {
            if (await _blobs.Ask<object>(new ReadBlob(blob.Hash), TimeSpan.FromSeconds(10)) is not BlobBytes block
                || block.Data.Length != blob.Size)
                return false;
            block.Data.Slice((int)offset, destination.Length).CopyTo(destination);
            return true;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }
}
