using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The validator set for votes from one source checkpoint. It verifies votes and builds and verifies
/// certificates, which identify voters by their index in address order.</summary>
sealed class VoterSet
{
    readonly Genesis _genesis;
    readonly SignatureScheme _signatures;
    readonly ImmutableArray<Voter> _voters;

    internal VoterSet(Genesis genesis, SignatureScheme signatures, ImmutableArray<Voter> voters)
        => (_genesis, _signatures, _voters) = (genesis, signatures, voters);

    /// <summary>The genesis voters, who apply until the membership changes.</summary>
    public static VoterSet Behind(Genesis genesis, SignatureScheme signatures)
        => new(genesis, signatures, Voter.Of(genesis.Ring()));

    /// <summary>The voters' addresses, ascending.</summary>
    public IEnumerable<Bytes32> Addresses => _voters.Select(voter => voter.Address);

    public int Count => _voters.Length;

    /// <summary>The quorum size: more than two thirds of the seats. A member has one seat.</summary>
    public int Needed => Voter.QuorumSize(Seats);

    internal int Seats => _voters.Sum(static voter => voter.Weight);

    /// <param name="addresses">Distinct. Those of others than voters count for nothing.</param>
    internal int SeatsOf(IEnumerable<Bytes32> addresses)
        => addresses.Sum(address => Voter.IndexOf(_voters, address) is >= 0 and var place ? _voters[place].Weight : 0);

    public bool Has(Bytes32 address) => Voter.IndexOf(_voters, address) >= 0;

    internal bool Equals(ImmutableArray<Voter> voters) => _voters == voters || _voters.SequenceEqual(voters);

    /// <summary>Whether the vote is well-formed and signed by one of these voters.</summary>
    public bool IsValid(Vote vote) => IsWellFormedLink(vote.Filter, vote.Source, vote.Target)
        && Voter.IndexOf(_voters, vote.Voter) is >= 0 and var place && IsSigned(vote, place);

    /// <summary>Whether the certificate is well-formed and signed by a quorum.</summary>
    public bool IsValid(FinalityCertificate certificate)
        => IsWellFormedLink(certificate.Filter, certificate.Source, certificate.Target)
            && certificate.Ranks(Count) is { } places && Voter.AreQuorum(_voters, places)
            && Votes(certificate).Zip(places).All(pair => IsSigned(pair.First, pair.Second));

    /// <summary>The votes in a certificate; none if its bitmask does not fit this set.</summary>
    public IReadOnlyList<Vote> Votes(FinalityCertificate certificate)
        => [.. (certificate.Ranks(Count) ?? []).Zip(certificate.Signatures).Select(pair => new Vote(
            certificate.Filter, certificate.Source, certificate.Target, _voters[pair.First].Address, pair.Second))];

    /// <summary>Builds a certificate from votes with the same source and target; null without a quorum.</summary>
    /// <param name="votes">Valid votes, at most one per voter.</param>
    public FinalityCertificate? Certify(IReadOnlyCollection<Vote> votes)
    {
        if (SeatsOf(votes.Select(static vote => vote.Voter)) < Needed)
            return null;
        var bitmask = new byte[(Count + 7) / 8];
        foreach (var place in votes.Select(vote => Voter.IndexOf(_voters, vote.Voter)))
            bitmask[place >> 3] |= (byte)(0x80 >> (place & 7));
        var first = votes.First();
        return new FinalityCertificate(first.Filter, first.Source, first.Target, bitmask,
            [.. votes.OrderBy(vote => vote.Voter).Select(vote => vote.Signature)]);
    }

    bool IsWellFormedLink(Bytes32 filter, Checkpoint source, Checkpoint target)
    {
        var frames = (ulong)_genesis.Profile.CheckpointFrames;
        return filter == _genesis.Filter && source.Number < target.Number
            && source.Number % frames == 0 && target.Number % frames == 0
            && (source.Number > 0 || source.Selector == _genesis.FirstSelector());
    }

    bool IsSigned(Vote vote, int place) => _signatures.Verify(
        _voters[place].PublicKey.ToArray(), vote.SignedHash().ToArray(), vote.Signature.Span);
}

/// <summary>A member whose votes count.</summary>
readonly record struct Voter(Bytes32 Address, Bytes32 PublicKey)
{
    /// <summary>Its seats; one until consensus opens.</summary>
    public int Weight { get; init; } = 1;

    /// <summary>The highest-ranked active members, sorted by address.</summary>
    public static ImmutableArray<Voter> Of(ProverRing ring) => [.. ring.Active(Bytes32.Zero).Take(FrameLimits.VotersMax)
        .Select(member => new Voter(member.Address, member.Member.PublicKey)).OrderBy(voter => voter.Address)];

    public static int QuorumSize(int voters) => (2 * voters / 3) + 1;

    /// <param name="places">Distinct indices.</param>
    public static bool AreQuorum(ImmutableArray<Voter> voters, IEnumerable<int> places)
        => places.Sum(place => voters[place].Weight) >= QuorumSize(voters.Sum(static voter => voter.Weight));

    /// <summary>The index of a voter; negative if the address is not one.</summary>
    public static int IndexOf(ImmutableArray<Voter> voters, Bytes32 address)
        => voters.BinarySearch(new Voter(address, default), ByAddress);

    static IComparer<Voter> ByAddress { get; } = Comparer<Voter>.Create(
        static (left, right) => left.Address.CompareTo(right.Address));
}
