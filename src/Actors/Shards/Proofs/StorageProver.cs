using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>To a shard's prover: walk the challenge over this content and answer <paramref name="ReplyTo"/>.</summary>
/// <param name="Index">The index proof, which the shard has made from its memory.</param>
sealed record ProveChunks(
    ProveStorage Challenge, ChunkTree Tree, IActorRef ReplyTo, ReadOnlyMemory<byte> Index = default);

/// <summary>Answers the storage challenges of one shard. Chunks are read in sequence because each determines the next;
/// the run that contains a chunk is read and hashed once.</summary>
sealed class StorageProver : ReceiveActor
{
    readonly byte[] _run = new byte[ChunkLayout.RunBytes];
    readonly IBlobStore _store;
    readonly IActorRef _blobs;

    public StorageProver(IBlobStore store, IActorRef blobs)
    {
        _store = store;
        _blobs = blobs;
        ReceiveAsync(Background.Handler<ProveChunks>(async message => message.ReplyTo.Tell(await ProveAsync(message))));
    }

    public static Props Props(IBlobStore store, IActorRef blobs)
        => NodeProps.Of(() => new StorageProver(store, blobs));

    async Task<object> ProveAsync(ProveChunks message)
    {
        var (challenge, tree) = (message.Challenge, message.Tree);
        var entry = challenge.Entry;
        var walk = new StorageChallenge(challenge.Seed(), entry.LeafCount, challenge.Steps);
        var runs = new Dictionary<ChunkRun, Bytes32[]>();
        while (walk.NextIndex is { } index)
        {
            var (run, place) = tree.Layout.Find(index);
            if (!runs.TryGetValue(run, out var leaves) && await RunAsync(tree, run) is { } read)
                runs.Add(run, leaves = read);
            else if (leaves is not null && !await ChunkAsync(tree.Layout, run, place, leaves[place]))
                leaves = null;
            if (leaves is null)
            {
                return new StorageMissing(challenge.Frame, entry.ShardId,
                    $"the block that contains chunk {index} is missing or damaged");
            }
            walk.Give(Chunk(tree.Layout, run, place).ToArray());
        }
        return new StorageProved(challenge.Frame, entry.ShardId,
            walk.ToBody(entry, indices => tree.Prove(indices, runs)), message.Index);
    }

    // Reading a whole block repairs it from another replica if it is missing or damaged.
    async Task<Bytes32[]?> RunAsync(ChunkTree tree, ChunkRun run)
    {
        var (blob, bytes) = (tree.Layout[run.Blob], Run(tree.Layout, run));
        return await LeavesAsync(StoredAsync) ?? await LeavesAsync(RepairedAsync);

        async Task<Bytes32[]?> LeavesAsync(Func<BlobRef, long, Memory<byte>, Task<bool>> read)
        {
            var leaves = await read(blob, run.Run * (long)_run.Length, bytes)
                ? ChunkLayout.LeafHashes(run.Run, bytes.Span)
                : [];
            return tree.Holds(run, leaves) ? leaves : null;
        }
    }

    async Task<bool> ChunkAsync(ChunkLayout layout, ChunkRun run, int place, Bytes32 leaf)
    {
        var (blob, bytes) = (layout[run.Blob], Chunk(layout, run, place));
        var offset = run.Run * (long)_run.Length + place * ChunkLayout.ChunkBytes;
        return await IsReadAsync(StoredAsync) || await IsReadAsync(RepairedAsync);

        async Task<bool> IsReadAsync(Func<BlobRef, long, Memory<byte>, Task<bool>> read)
            => await read(blob, offset, bytes) && ChunkLayout.LeafHash(run.Run, place, bytes.Span) == leaf;
    }

    Memory<byte> Run(ChunkLayout layout, ChunkRun run)
        => _run.AsMemory(0, (int)Math.Min(_run.Length, layout[run.Blob].Size - run.Run * (long)_run.Length));

    Memory<byte> Chunk(ChunkLayout layout, ChunkRun run, int place)
    {
        var rest = Run(layout, run)[(place * ChunkLayout.ChunkBytes)..];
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
