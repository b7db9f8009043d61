using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The members of the filter (shard zero) and of its shards at one state. Immutable. A frame uses its
/// parent's.</summary>
sealed class ProverRing
{
    readonly ImmutableSortedDictionary<Bytes32, ImmutableArray<RingMember>> _byShard;
    // Boxed: readers on other threads see a whole root or none.
    StrongBox<Bytes32>? _root;
    Order? _order;
    IReadOnlyList<RingMember>? _filterMembers;

    ProverRing(ImmutableSortedDictionary<Bytes32, ImmutableArray<RingMember>> byShard) => _byShard = byShard;

    /// <summary>Map root by H_qa/member(shard || address).</summary>
    public Bytes32 Root => (_root ??= new(MapRoot.Of(
        Members.Select(member => (member.Key, member.ValueHash))))).Value;

    /// <summary>The members of the filter and all shards, ordered by shard and address.</summary>
    internal IEnumerable<RingMember> Members => _byShard.Values.SelectMany(members => members);

    public static ProverRing Of(IEnumerable<Member> members) => Of(members.Select(RingMember.Of));

    internal static ProverRing Of(IEnumerable<RingMember> members) => new(members.GroupBy(member => member.Member.Shard)
        .ToImmutableSortedDictionary(
            group => group.Key, group => group.OrderBy(member => member.Address).ToImmutableArray()));

    /// <summary>Whether anyone is or was a member of this shard.</summary>
    public bool Knows(Bytes32 shard) => _byShard.ContainsKey(shard);

    public RingMember? Find(Bytes32 shard, Bytes32 address)
        => _byShard.TryGetValue(shard, out var members)
            && members.AsSpan().BinarySearch(new ByAddress(address)) is >= 0 and var place ? members[place] : null;

    /// <summary>Active members by rank.</summary>
    public IReadOnlyList<RingMember> Active(Bytes32 shard)
        => shard.IsZero ? _filterMembers ??= ByRank(shard) : ByRank(shard);

    List<RingMember> ByRank(Bytes32 shard)
    {
        if (!_byShard.TryGetValue(shard, out var members))
            return [];
        var active = members.Where(member => member.Member.State == MemberState.Active).ToList();
        active.Sort(RingMember.ByRank);
        return active;
    }

    /// <summary>Active provers of a shard by ascending address: the bits of a shard update.</summary>
    public IReadOnlyList<RingMember> Signers(Bytes32 shard)
        => [.. Active(shard).OrderBy(member => member.Address)];

    public bool IsActive(Bytes32 shard, Bytes32 address)
        => Find(shard, address) is { Member.State: MemberState.Active };

    /// <summary>Rings of a shard that has this many Active members.</summary>
    public static int RingsOf(int active)
        => (active + ConsensusLimits.RingMembers - 1) / ConsensusLimits.RingMembers;

    /// <summary>The leader order for the child of the frame with this selector: ring 0 by distance to the selector,
    /// then rings 1, 2, .. likewise.</summary>
    public IReadOnlyList<RingMember> LeaderOrder(Bytes32 selector)
    {
        // Cached: validating and extending a frame need the same order.
        if (_order is { } last && last.Selector == selector)
            return last.Members;
        var active = Active(Bytes32.Zero);
        var places = new Place[active.Count];
        for (var rank = 0; rank < places.Length; rank++)
        {
            places[rank] = new Place(
                rank / ConsensusLimits.RingMembers, Bytes32.Distance(active[rank].Address, selector), active[rank]);
        }
        Array.Sort(places);
        var members = Array.ConvertAll(places, place => place.Member);
        _order = new Order(selector, members);
        return members;
    }

    /// <summary>How long after the parent's timestamp this member may lead; null if it may not.</summary>
    public int? OpeningMilliseconds(Bytes32 selector, Bytes32 address, ConsensusProfile profile)
    {
        var order = LeaderOrder(selector);
        for (var position = 0; position < order.Count; position++)
        {
            if (order[position].Address == address)
                return OpeningMilliseconds(position, profile);
        }
        return null;
    }

    /// <summary>Opening of a position in the leader order: minSpacing + slot * min(k, 4) in ring 0, minSpacing + slot *
    /// (4 + r) in ring r.</summary>
    public static int OpeningMilliseconds(int position, ConsensusProfile profile)
    {
        var ring = position / ConsensusLimits.RingMembers;
        var slots = ring == 0 ? Math.Min(position, 4) : 4 + ring;
        return profile.MinSpacingMilliseconds + profile.SlotMilliseconds * slots;
    }

    /// <summary>Counts the answers to one frame's challenges: those who proved, those who did not. A member of the
    /// filter answered when it answered for any shard.</summary>
    /// <param name="inTurns">Whether <see cref="ProofTurns"/> are in force.</param>
    internal ProverRing WithProofResults(
        ulong frame, IReadOnlyList<AcceptedProof> accepted, IReadOnlyList<MissedProof> missed, bool inTurns)
    {
        if (accepted.Count == 0 && missed.Count == 0)
            return this;
        var next = _byShard.ToBuilder();
        foreach (var proof in accepted)
            Change(next, proof.ShardId, proof.Prover, member => member.Answered(frame));
        foreach (var proof in missed)
            Change(next, proof.ShardId, proof.Prover, Miss);
        var answered = accepted.Select(proof => proof.Prover).ToHashSet();
        foreach (var prover in answered.Order())
            Change(next, Bytes32.Zero, prover, member => member.Answered(frame));
        var silent = missed.Select(proof => proof.Prover).Distinct().Where(prover => !answered.Contains(prover));
        foreach (var prover in silent.Order())
            Change(next, Bytes32.Zero, prover, Miss);
        return new ProverRing(next.ToImmutable());

        RingMember Miss(RingMember member) => inTurns ? member.MissedTurn(frame) : member.Missed();
    }

    /// <summary>Applies a change to one member in the filter and in every shard.</summary>
    /// <param name="change">Maps a shard and the member's record in it (null if none) to the new record.</param>
    internal ProverRing With(Bytes32 address, Func<Bytes32, RingMember?, RingMember> change)
    {
        var next = _byShard.ToBuilder();
        foreach (var (shard, members) in _byShard)
        {
            var place = 0;
            while (place < members.Length && members[place].Address < address)
                place++;
            next[shard] = place < members.Length && members[place].Address == address
                ? members.SetItem(place, change(shard, members[place]))
                : members.Insert(place, change(shard, null));
        }
        return new ProverRing(next.ToImmutable());
    }

    /// <summary>Replaces the shards by these, each with all members of the filter.</summary>
    internal ProverRing WithShards(IEnumerable<Bytes32> shards) => Of(All.Concat(shards.SelectMany(
        shard => All.Select(member => RingMember.Of(member.Member with { Shard = shard })))));

    internal ProverRing Without(Bytes32 address) => new(_byShard.ToImmutableSortedDictionary(
        static pair => pair.Key, pair => pair.Value.RemoveAll(member => member.Address == address)));

    /// <summary>The members of the filter in any state, ordered by address.</summary>
    public IReadOnlyList<RingMember> All => _byShard.TryGetValue(Bytes32.Zero, out var members) ? members : [];

    /// <summary>Updates a member's record in the filter only.</summary>
    internal ProverRing WithFilterMember(Bytes32 address, Func<RingMember, RingMember> change)
    {
        var next = _byShard.ToBuilder();
        Change(next, Bytes32.Zero, address, change);
        return new ProverRing(next.ToImmutable());
    }

    static void Change(
        ImmutableSortedDictionary<Bytes32, ImmutableArray<RingMember>>.Builder shards, Bytes32 shard, Bytes32 address,
        Func<RingMember, RingMember> change)
    {
        if (!shards.TryGetValue(shard, out var members))
            return;
        for (var i = 0; i < members.Length; i++)
        {
            if (members[i].Address != address)
                continue;
            shards[shard] = members.SetItem(i, change(members[i]));
            return;
        }
    }

    readonly record struct ByAddress(Bytes32 Address) : IComparable<RingMember>
    {
        public int CompareTo(RingMember? other) => Address.CompareTo(other!.Address);
    }

    sealed record Order(Bytes32 Selector, IReadOnlyList<RingMember> Members);

    /// <summary>The sort key of the leader order: ring, distance, address.</summary>
    readonly record struct Place(int Ring, Bytes32 Distance, RingMember Member) : IComparable<Place>
    {
        public int CompareTo(Place other)
        {
            var order = Ring.CompareTo(other.Ring);
            if (order == 0) order = Distance.CompareTo(other.Distance);
            return order == 0 ? Member.Address.CompareTo(other.Member.Address) : order;
        }
    }
}

/// <summary>A challenge that a prover did not answer in the next frame.</summary>
readonly record struct MissedProof(Bytes32 Prover, Bytes32 ShardId, WorkMiss Reason);
