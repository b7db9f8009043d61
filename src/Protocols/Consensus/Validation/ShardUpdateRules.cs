using System.Collections.Immutable;
using System.Numerics;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The validity rules for shard updates.</summary>
static class ShardUpdateRules
{
    /// <summary>A pebibyte, so that the bytes of all shards add up without overflow.</summary>
    const ulong ChunksMax = 1UL << 40;

    /// <summary>Accepts a well-formed update of a known shard that is signed by two thirds of its Active provers and
    /// covers more than the previous entry.</summary>
    /// <param name="isClosing">Resharding was requested, so only a shard's last entry is accepted.</param>
    public static bool TryApply(
        Request request, ulong frame, ImmutableSortedDictionary<Bytes32, ShardCommit> shards, ProverRing ring,
        int level, bool isClosing, out ShardCommit commit)
    {
        commit = null!;
        if (!Canonical.TryRead<ShardUpdate>(request.Body.Span, out var update))
            return false;
        var entry = update.Entry;
        if (!ring.Knows(entry.ShardId) || !IsConsistent(entry, level) || entry.IsLast != isClosing
            || update.BaseFrame >= frame || frame - update.BaseFrame > ConsensusLimits.ShardUpdateAgeFrames)
            return false;
        if (shards.TryGetValue(entry.ShardId, out var before) && !IsNewer(update, before))
            return false;
        if (!HasQuorum(update, ring.Signers(entry.ShardId)))
            return false;
        commit = new ShardCommit(entry, update.Cut, update.BaseFrame, frame);
        return true;
    }

    /// <summary>Chunks have 1,024 bytes, except the last of each blob. The index has no segments.</summary>
    public static bool IsConsistent(ShardEntry entry, int level)
    {
        if (entry.Trie is { } trie && (level < ChainLevel.Resilience || entry != entry.WithTrie(trie)))
            return false;
        var chunks = entry.Trie?.Chunks ?? entry.LeafCount;
        return chunks <= ChunksMax && entry.Bytes <= chunks * FrameLimits.ChunkBytesMax && entry.Bytes >= chunks
            && chunks == 0 == entry.ChunkRoot.IsZero && entry.Segments is 0 or ShardEntry.Last;
    }

    /// <summary>The update must cover more batches than the previous entry, or the same ones with another chunk root
    /// (after a change of the root's format). A last entry need not cover more.</summary>
    static bool IsNewer(ShardUpdate update, ShardCommit before)
    {
        if (before.Entry.IsLast)
            return false;
        if (update.Cut.SequenceEqual(before.Cut) && !update.Entry.IsLast)
            return update.Entry.ChunkRoot != before.Entry.ChunkRoot && update.BaseFrame > before.BaseFrame;
        var cut = update.Cut.ToDictionary(item => item.Author, item => item.Sequence);
        return before.Cut.All(item => cut.TryGetValue(item.Author, out var sequence) && sequence >= item.Sequence);
    }

    static bool HasQuorum(ShardUpdate update, IReadOnlyList<RingMember> signers)
    {
        var bitmask = update.Bitmask.Span;
        var count = 0;
        foreach (var part in bitmask)
            count += BitOperations.PopCount(part);
        if (bitmask.Length != (signers.Count + 7) / 8 || count != update.Signatures.Count
            || !ShardUpdate.IsQuorum(count, signers.Count))
            return false;
        Span<byte> message = stackalloc byte[Bytes32.Length], key = stackalloc byte[Bytes32.Length];
        update.SignedHash().CopyTo(message);
        var next = 0;
        for (var i = 0; i < 8 * bitmask.Length; i++)
        {
            if ((bitmask[i >> 3] & (0x80 >> (i & 7))) == 0)
                continue;
            if (i >= signers.Count)
                return false;
            signers[i].Member.PublicKey.CopyTo(key);
            if (!Ed25519.Verify(key, message, update.Signatures[next++].Span))
                return false;
        }
        return true;
    }
}
