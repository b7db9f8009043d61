using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Continues the <see cref="VoterTrail"/> once consensus is open. A client starts from any recent checkpoint
/// instead of the genesis, so a node keeps enough links for all of them, and sends each client those that it needs.
/// </summary>
/// <param name="Links">Oldest first.</param>
/// <param name="InheritedUpTo">The frame of the node's snapshot, if it has fetched the links before it.</param>
sealed record SeatTrail(IReadOnlyList<SeatLink> Links, ulong InheritedUpTo = 0) : ICanonical<SeatTrail>
{
    /// <summary>A node that starts from a snapshot merges the trails of this many seats, drawn at random.</summary>
    public const int Sources = 3;

    const int LinksMax = 240;

    public static SeatTrail None { get; } = new([]);

    internal bool IsEmpty => Links.Count == 0 && InheritedUpTo == 0;

    /// <summary>Whether a sixth of the seats differ. With a link at each such step, any checkpoint differs from the
    /// next link in at most a third, and so vouches for it whichever quorum has signed.</summary>
    public static bool AreApart(IReadOnlyList<Bytes32> keys, IReadOnlyList<Bytes32> others)
        => keys.Count != others.Count
            || keys.Zip(others).Count(static pair => pair.First != pair.Second) >= Math.Max(1, keys.Count / 6);

    public bool Needs(ulong frame, Committee committee)
        => Links is not [.., var last] || (frame > last.Header.Number && AreApart(last.Keys, committee.Keys));

    /// <summary>Appends a link, and drops those that no client trusts any more.</summary>
    public SeatTrail With(SeatLink link, ConsensusProfile profile) => this with
    {
        Links = [.. Links.Append(link).TakeLast(LinksMax)
            .Where(old => link.Header.Timestamp - old.Header.Timestamp <= TrustedCheckpoint.Lifetime(profile))],
    };

    /// <summary>Adds a peer's links up to the frame of a snapshot, if their seats have signed them. Invented seats lie
    /// on no client's path, and can fill only their source's share of the room.</summary>
    public SeatTrail Inherit(SeatTrail peer, ulong frame, Genesis genesis, SignatureScheme signatures)
    {
        var added = peer.Links.Where(link => link.Header.Number <= frame)
            .ExceptBy(Links.Select(static link => link.Header.HeaderHash()), static link => link.Header.HeaderHash())
            .TakeLast(LinksMax / Sources).Where(link => link.Fault(genesis, signatures, static _ => true) is null);
        return this with { Links = [.. Links.Concat(added).OrderBy(link => link.Header.Number).TakeLast(LinksMax)] };
    }

    /// <summary>The links between two frames, each the newest for which the seats before it vouch.</summary>
    public SeatTrail Between(ulong from, IReadOnlyList<Bytes32> trusted, ulong to)
    {
        var path = new List<SeatLink>();
        while (Links.LastOrDefault(
            link => link.Header.Number > from && link.Header.Number < to && link.IsVouchedBy(trusted)) is { } next)
        {
            path.Add(next);
            (from, trusted) = (next.Header.Number, next.Keys);
        }
        return new SeatTrail(path);
    }

    public void Write(CanonicalWriter writer)
    {
        Canonical.WriteList(writer, Links);
        writer.U64(InheritedUpTo);
    }

    public static SeatTrail Read(ref CanonicalReader reader)
        => new(Canonical.ReadList<SeatLink>(ref reader, LinksMax, Bytes32.Length), reader.U64());
}
