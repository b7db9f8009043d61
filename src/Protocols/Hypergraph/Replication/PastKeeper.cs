using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>When a replica lets go of the batches of a shard, and of what was removed. It folds the cut of an entry
/// that the chain has had for some frames, once all members hold it, and only if the state here is what the members
/// signed: then nobody asks for what was before. While a member is away nothing is folded, and nothing from
/// the shard's last entry on: another branch may have an earlier one as the last, which new shards then begin with.
/// </summary>
public sealed class PastKeeper(ShardReplica replica)
{
    /// <summary>Frames behind which an entry counts as committed for good.</summary>
    public const ulong SettledFrames = 4;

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

    /// <summary>The head moved.</summary>
    /// <param name="head">Number of the head.</param>
    /// <param name="members">What each member holds, as far as it has said, this one included.</param>
    /// <param name="canForget">Whether all members add an atom anew that they want back.</param>
    /// <returns>Atoms that are forgotten from now on.</returns>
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
            if (isOpen && EntryDesk.IsOf(next, replica.Shard, replica.RootAt(next.Cut)))
                replica.Fold(next.Cut);
            _next = newest.Cut.Equals(next.Cut) ? null : (newest, _newestFrame);
        }
        if (!canForget || !members.All(member => member.Versions.Covers(replica.Past)))
            return [];
        return replica.Forget(VersionVector.Of(
            members.Select(member => (member.Member, member.Versions[member.Member]))));
    }
}
