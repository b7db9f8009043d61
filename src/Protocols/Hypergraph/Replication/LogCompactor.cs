using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>The log compactor: decides when a replica replaces batches with a snapshot and purges removed atoms. It
/// compacts up to the cut of a shard entry once the entry is several frames deep in the chain, all members hold the
/// cut, and the local state matches what they signed. No member can need the earlier batches then.</summary>
/// <remarks>Log compaction pauses while a member is absent. It stops at the last entry before resharding, because
/// another chain branch may end the shard at an earlier entry, from which the new shards would start.</remarks>
sealed class LogCompactor(ShardReplica replica)
{
    /// <summary>The depth in frames at which an entry is treated as permanent.</summary>
    public const ulong SettledFrames = BlobHolds.SettledFrames;

    (EntryProposal Entry, ulong Frame)? _next;
    ulong _newestFrame;

    /// <summary>The newest entry of the chain; null when its branch has none.</summary>
    public EntryProposal? Newest { get; private set; }

    /// <summary>The chain committed an entry, or its branch has none.</summary>
    public void OnCommitted(EntryProposal? entry, ulong frame)
    {
        (Newest, _newestFrame) = (entry, frame);
        if (entry is { Entry.IsLast: false })
            _next ??= (entry, frame);
    }

    /// <summary>Compacts what a new chain head allows.</summary>
    /// <param name="head">The head's frame number.</param>
    /// <param name="members">The versions that each member last reported, including this one.</param>
    /// <param name="canForget">Whether all members re-add an atom to restore it, which purging requires.</param>
    /// <returns>The purged atoms.</returns>
    public IReadOnlyList<AtomContent> OnHead(
        ulong head, IReadOnlyList<(Bytes32 Member, VersionVector Versions)> members, bool canForget)
    {
        if (Newest is { Entry.IsLast: true })
            return [];
        if (_next is { Entry: var next, Frame: var frame } && frame + SettledFrames <= head && Newest is { } newest)
        {
            var isOpen = newest.Cut.Covers(next.Cut) && replica.Has(next.Cut) && !replica.Past.Equals(next.Cut);
            if (isOpen && !members.All(member => member.Versions.Covers(next.Cut)))
                return [];
            if (isOpen && EntryProposer.IsOf(next, replica.Shard, replica.RootAt(next.Cut)))
                replica.Fold(next.Cut);
            _next = newest.Cut.Equals(next.Cut) ? null : (newest, _newestFrame);
        }
        if (!canForget || !members.All(member => member.Versions.Covers(replica.Past)))
            return [];
        return replica.Forget(VersionVector.Of(
            members.Select(member => (member.Member, member.Versions[member.Member]))));
    }
}
