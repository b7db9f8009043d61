using QuilActors.Actors.Os;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Reads, decrypts and locates the blocks of an object.</summary>
static class FileReads
{
    /// <summary>Blocks from this size on use a pooled buffer.</summary>
    const uint LentFromBytes = 64 << 10;

    /// <returns><see cref="BlockRead"/> or <see cref="FilesFailed"/>.</returns>
    public static async Task<object> ReadAsync(
        ShardClient shards, ReadOnlyMemory<byte> clusterKey, FileRow file, uint number, BlockRow block,
        DataKey? dataKey)
    {
        // After a failure the buffer is not returned to the pool: the read may still be writing to it.
        var lent = block.Body.Size is >= LentFromBytes and <= BlockCipher.BlockBytes ? LentBytes.Take() : null;
        var answer = await shards.AskAsync(new ReadBlob(block.Body.Hash)
        {
            Into = lent?.Memory[..((int)block.Body.Size + BlockCipher.TagBytes)],
        });
        if (answer is not BlobBytes blob)
            return ShardClient.FailureOf(answer);
        if (!ObjectKey.TryUnwrap(clusterKey.Span, file.Address, file.Body.WrappedKey.Span, out var key))
            return new FilesFailed(FilesError.Integrity, "cannot decrypt the object's key with this cluster key");
        if (!file.Body.TryLocate(number, out var attempt, out var inAttempt))
            return new FilesFailed(FilesError.InvalidBlock, $"the object has no block {number}");
        using var cipher = new BlockCipher(dataKey?.JoinedWith(key) ?? key, attempt.Id);
        if (lent is not null && cipher.TryOpen(inAttempt, blob.Data.Span, lent.Memory.Span))
            return new BlockRead(number, lent.Memory[..(blob.Data.Length - BlockCipher.TagBytes)]) { Lent = lent };
        return lent is null && cipher.TryOpen(inAttempt, blob.Data.Span, out var plaintext)
            ? new BlockRead(number, plaintext)
            : new FilesFailed(FilesError.Integrity, $"cannot decrypt block {number} with the object's key");
    }

    /// <returns><see cref="ObjectStat"/> or <see cref="FilesFailed"/>.</returns>
    public static async Task<object> StatAsync(
        ShardClient shards, FileRow file, ObjectInfo info, IReadOnlyList<BlockRow> blocks)
    {
        var holders = new SortedDictionary<Bytes32, IReadOnlyList<Bytes32>>();
        foreach (var shard in blocks.GroupBy(block => block.Shard))
        {
            BlockRow[] rows = [.. shard];
            AtomKey[] keys = [.. rows.Select(block => AtomKey.Vertex(Vocabulary.App, block.Address))];
            if (await shards.AskAsync(new FindHolders(shard.Key, keys)) is not AtomHolders found)
                continue;
            for (var i = 0; i < rows.Length; i++)
                holders[rows[i].Address] = found.Holders[i];
        }
        // A member can have a block's atom without an intact copy of its bytes.
        var answer = await shards.AskAsync(new LocateBlobs([.. blocks.Select(block => block.Body.Hash)]));
        if (answer is not BlobsLocated copies)
            return ShardClient.FailureOf(answer);
        return new ObjectStat(info, file.Address, file.Shard,
            [.. blocks.Select((block, i) => new BlockStat((uint)i, block.Address, block.Body.Size, block.Shard,
                [.. (holders.GetValueOrDefault(block.Address) ?? []).Intersect(copies.Holders[block.Body.Hash])])
            {
                Stripe = copies.Striped?.Stripes.GetValueOrDefault(block.Body.Hash),
            })]);
    }
}
