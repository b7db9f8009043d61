using Akka.Actor;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>Hashes the chunks of blobs, one blob at a time. A missing or damaged blob is first repaired from another
/// replica.</summary>
sealed class BlobHashing(ShardSettings settings, IActorRef blobs)
{
    // An array per blob would allocate as much as the whole shard.
    byte[]? _buffer;

    /// <returns>Null if the blob is unavailable.</returns>
    public async ValueTask<PrunedTree?> TreeOfAsync(BlobRef blob)
    {
        if (settings.Fresh.Take(blob) is { } tree)
            return tree;
        _buffer ??= new byte[ReplicationLimits.BlobBytesMax];
        var data = _buffer.AsMemory(0, (int)Math.Min(blob.Size, (uint)_buffer.Length));
        return data.Length == blob.Size && await ReadAsync(blob.Hash, data) ? BlobTrees.Hash(data) : null;
    }

    async Task<bool> ReadAsync(Bytes32 hash, Memory<byte> destination)
    {
        try
        {
            if (await settings.Blobs.GetAsync(hash, destination))
                return true;
        }
        catch (BlobStoreException)
        {
            // Repaired below.
        }
        if (await blobs.TryAsk(new ReadBlob(hash), TimeSpan.FromMinutes(1)) is not BlobBytes bytes
            || bytes.Data.Length != destination.Length)
            return false;
        bytes.Data.CopyTo(destination);
        return true;
    }
}
