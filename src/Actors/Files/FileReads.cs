using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Reads, decrypts and locates the blocks of an object.</summary>
static class FileReads
{
    /// <summary>Blocks from this size on use a pooled buffer.</summary>
    const uint LentFromBytes = 64 << 10;

    /// <summary>Bounds the work before the first byte of a download.</summary>
    const int ProbedBlocksMax = 4096;

    /// <summary>The hashes of the first blocks of <see cref="ReadBlock.Following"/>.</summary>
    public static List<Bytes32> FollowingBlocks(ObjectCatalog catalog, FileRow file, ReadBlock first)
    {
        var hashes = new List<Bytes32>();
        while (hashes.Count < Math.Min(first.Following, ProbedBlocksMax)
            && catalog.TryGetBlock(file, first.Number + 1 + (uint)hashes.Count, out var block))
            hashes.Add(block.Body.Hash);
        return hashes;
    }

    public static FilesFailed UnknownKey(NodeKeyRing ring) => ring.View.MayBeBehind
        ? new(FilesError.Busy, "this node has not received the account's newest key yet; try again")
        : new(FilesError.Integrity, "cannot decrypt the object's key with this cluster key");

    public static async Task<FilesResult<BlockRead>> ReadAsync(
        ShardClient shards, NodeKeyRing ring, FileRow file, uint number, BlockRow block,
        DataKey? dataKey, IReadOnlyList<Bytes32> following)
    {
        if (following.Count > 0 && await shards.AskAsync(new ProbeStriped(following)) is { Failure: { } unreadable })
            return unreadable;
        var keys = ObjectKeys.Of(ring.Current, file.Address, file.Body.WrappedKey.Span);
        if (!keys.Any())
            return UnknownKey(ring);
        if (!file.Body.TryLocate(number, out var attempt, out var inAttempt))
            return NoBlock(number);
        // After a failure the buffer is not returned to the pool: the read may still be writing to it.
        var lent = block.Body.Size is >= LentFromBytes and <= BlockCipher.BlockBytes ? LentBytes.Take() : null;
        var read = new ReadBlob(block.Body.Hash)
        {
            Into = lent?.Memory[..((int)block.Body.Size + BlockCipher.TagBytes)],
        };
        // Decryption authenticates the block. Its hash is needed only after a failure, to find and repair a bad copy.
        foreach (var skipsHash in (bool[])[true, false])
        {
            // A failed decryption in place erases the block, so each key reads it again.
            foreach (var key in keys)
            {
                var stored = await shards.AskAsync(read with { SkipsHash = skipsHash });
                if (!stored.IsOk)
                    return stored.Failure;
                if (Decrypt(stored.Value.Data, key) is { } plain)
                    return plain;
            }
        }
        return Undecryptable(number);

        BlockRead? Decrypt(ReadOnlyMemory<byte> blob, byte[] key)
        {
            using var cipher = new BlockCipher(dataKey?.JoinedWith(key) ?? key, attempt.Id);
            if (lent is null)
                return cipher.TryOpen(inAttempt, blob.Span, out var text) ? new BlockRead(number, text) : null;
            return cipher.TryOpen(inAttempt, blob.Span, lent.Memory.Span)
                ? new BlockRead(number, lent.Memory[..(blob.Length - BlockCipher.TagBytes)]) { Lent = lent }
                : null;
        }
    }

    public static async Task<FilesResult<EncryptedBlock>> ReadEncryptedAsync(
        ShardClient shards, FileRow file, uint number, BlockRow block)
    {
        if (!file.Body.TryLocate(number, out var attempt, out var inAttempt))
            return NoBlock(number);
        var stored = await shards.AskAsync(new ReadBlob(block.Body.Hash));
        return stored.Map(blob => new EncryptedBlock(file.Body.WrappedKey, attempt.Id, inAttempt, blob.Data));
    }

    public static FilesResult<BlockRead> Decrypt(NodeKeyRing ring, ReadBlock read, EncryptedBlock block)
    {
        var keys = ObjectKeys.Of(ring.Current, read.Info.FileAddress, block.WrappedKey.Span);
        foreach (var key in keys)
        {
            using var cipher = new BlockCipher(read.Info.DataKey?.JoinedWith(key) ?? key, block.Attempt);
            if (cipher.TryOpen(block.InAttempt, block.Blob.Span, out var text))
                return new BlockRead(read.Number, text);
        }
        return keys.Any() ? Undecryptable(read.Number) : UnknownKey(ring);
    }

    public static async Task<FilesResult<ObjectStat>> StatAsync(
        ShardClient shards, FileRow file, ObjectInfo info, IReadOnlyList<BlockRow> blocks)
    {
        var holders = new SortedDictionary<Bytes32, IReadOnlyList<Bytes32>>();
        foreach (var shard in blocks.GroupBy(block => block.Shard))
        {
            BlockRow[] rows = [.. shard];
            AtomKey[] keys = [.. rows.Select(block => AtomKey.Vertex(Vocabulary.App, block.Address))];
            if (await shards.AskAsync(new FindHolders(shard.Key, keys)) is not { Value: { } found })
                continue;
            for (var i = 0; i < rows.Length; i++)
                holders[rows[i].Address] = found.Holders[i];
        }
        // A member can have a block's atom without an intact copy of its bytes.
        var answer = await shards.AskAsync(new LocateBlobs([.. blocks.Select(block => block.Body.Hash)]));
        if (!answer.IsOk)
            return answer.Failure;
        var copies = answer.Value;
        return new ObjectStat(info, file.Address, file.Shard,
            [.. blocks.Select((block, i) => new BlockStat((uint)i, block.Address, block.Body.Size, block.Shard,
                [.. (holders.GetValueOrDefault(block.Address) ?? []).Intersect(copies.Holders[block.Body.Hash])])
            {
                Stripe = copies.Striped?.Stripes.GetValueOrDefault(block.Body.Hash),
            })]);
    }

    static FilesFailed NoBlock(uint number) => new(FilesError.InvalidBlock, $"the object has no block {number}");

    static FilesFailed Undecryptable(uint number)
        => new(FilesError.Integrity, $"cannot decrypt block {number} with the object's key");
}
