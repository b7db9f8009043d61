using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Whose snapshot a node accepts on a network without a market, where the members trust each other.</summary>
/// <param name="readDirectory">Returns null if the node has stored none.</param>
/// <param name="isExcluded">Whether the node knows that a key is revoked.</param>
sealed class SnapshotTrust(Bytes32 self, Func<MemberDirectory?> readDirectory, Func<Bytes32, bool> isExcluded)
{
    /// <summary>The time in which the other members can connect, and tell of revocations, before fewer suffice.
    /// </summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>The node keeps all frames, so it replays as many as its peers have.</summary>
    public bool IsArchive { get; init; }

    /// <summary>Its own journal has shown that it is a member. The genesis cannot show that, nor that no market has
    /// opened since.</summary>
    public bool HasHistory { get; private set; }

    /// <summary>A member's snapshot had an open market.</summary>
    public bool HasSeenMarket { get; set; }

    /// <summary>Narrows a poll to the members that are ahead, since the others have no snapshot to offer. That is safe
    /// while the absent members are too few to have revoked one of them unnoticed.</summary>
    public static Bytes32[] Narrow(Bytes32[] members, Func<Bytes32, bool> isPresent, Func<Bytes32, bool> isAhead)
        => members.Count(key => !isPresent(key)) <= members.Length / 2 && members.Any(isAhead)
            ? [.. members.Where(isAhead)] : members;

    public void OnRecovered(FrameNode head)
        => HasHistory = head.Number > 0 && head.State.Ring.Find(Bytes32.Zero, ChainHashes.AddressOf(self)) is not null;

    /// <summary>The other active members, by the newer of the head and the directory.</summary>
    /// <returns>Null unless the network is known to have no market.</returns>
    public Bytes32[]? MembersAt(FrameNode head)
    {
        var directory = readDirectory();
        if (HasSeenMarket || head.State.Market.IsOpen || (directory?.IsMarketOpen ?? !HasHistory))
            return null;
        var onChain = Others(head.State.Ring.Active(Bytes32.Zero).Select(static one => one.Member.PublicKey));
        return directory is null || (HasHistory && head.Number >= directory.Frame && onChain.Length > 0) ? onChain
            : Others(directory.Members.Where(static one => one.IsActive).Select(static one => one.Key));
    }

    /// <summary>The other members whose heads count, with or without a market: those of the head, and those of a
    /// directory that is newer.</summary>
    public HashSet<Bytes32> OthersAt(Genesis genesis, FrameNode head)
    {
        var listed = readDirectory() is { } directory && (head.Number == 0 || directory.Frame > head.Number)
            ? directory.Members.Where(static one => one.IsActive).Select(static one => one.Key) : [];
        var expected = ExpectedMembers.OtherThan(ChainHashes.AddressOf(self), genesis, head);
        return [.. Others(expected.Select(static member => member.PublicKey).Concat(listed))];
    }

    Bytes32[] Others(IEnumerable<Bytes32> keys) => [.. keys.Where(key => key != self && !isExcluded(key)).Order()];
}
