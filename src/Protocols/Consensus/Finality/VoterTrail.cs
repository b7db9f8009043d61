using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A final checkpoint with all its members: only the whole ring shows that no voter was left out.</summary>
sealed record VoterLink(FinalityCertificate Certificate, FrameHeader Header, ProverRing Ring)
    : ICanonical<VoterLink>
{
    const int RecordsMax = ConsensusLimits.MembersMax * ((1 << ConsensusLimits.ShardBitsMax) + 1);
    const int RecordBytes = 3 * Bytes32.Length + 3 * 8 + 1;

    internal ImmutableArray<Voter> Voters => Voter.Of(Ring);

    public void Write(CanonicalWriter writer)
    {
        Certificate.Write(writer);
        Header.Write(writer);
        Canonical.WriteList(writer, [.. Ring.Members.Select(static member => member.Member)]);
    }

    public static VoterLink Read(ref CanonicalReader reader)
    {
        var (certificate, header) = (FinalityCertificate.Read(ref reader), FrameHeader.Read(ref reader));
        var members = Canonical.ReadList<Member>(ref reader, RecordsMax, RecordBytes);
        if (members.DistinctBy(static member => (member.Shard, member.Address)).Count() < members.Count)
            reader.Fail();
        return new VoterLink(certificate, header, ProverRing.Of(members));
    }

    /// <summary>Whether more than a third of the trusted keys signed the certificate. At least one of them is then
    /// honest, and votes only from a checkpoint of the real chain.</summary>
    internal bool IsVouchedBy(IReadOnlyCollection<Bytes32> trusted)
    {
        var voters = Voters;
        var signers = (Certificate.Ranks(voters.Length) ?? []).Select(place => voters[place].PublicKey);
        return 3 * signers.Intersect(trusted).Count() > trusted.Count;
    }

    /// <summary>Why a certificate of these voters does not make this header final; null when it does.</summary>
    internal static string? FaultOf(
        FinalityCertificate certificate, FrameHeader header, ImmutableArray<Voter> voters, Genesis genesis,
        SignatureScheme signatures, Func<FrameHeader, bool> isProved)
    {
        var (source, profile) = (certificate.Source, genesis.Profile);
        // Votes that skip a checkpoint justify their target but do not finalize their source.
        if (source.Number == 0 || certificate.Target.Number != source.Number + (ulong)profile.CheckpointFrames
            || !new VoterSet(genesis, signatures, voters).IsValid(certificate))
            return $"the certificate does not prove that frame {source.Number} is final";
        if (header.Filter != genesis.Filter || header.Number != source.Number
            || (profile.AdjustedDifficultyMax is null && header.Difficulty != profile.DataDifficulty)
            || header.VdfOutput.Length != profile.VdfOutputBytes || header.Selector() != source.Selector)
            return $"the header does not match frame {source.Number}";
        return isProved(header) ? null : $"the VDF proof of frame {source.Number} is not valid";
    }
}

/// <summary>A light-client proof of voter set changes since the genesis: the voters of each link vouch for the next.
/// One link can span any number of changes, as long as more than a third of the previous voters still sign.</summary>
sealed record VoterTrail(IReadOnlyList<VoterLink> Links) : ICanonical<VoterTrail>
{
    const int LinksMax = 256;

    public static VoterTrail None { get; } = new([]);

    /// <summary>Appends the link to the shortest prefix of this trail that vouches for it; null if none does.</summary>
    public VoterTrail? To(VoterLink link, Genesis genesis)
    {
        if (link.Voters.SequenceEqual(None.Voters(genesis)))
            return None;
        for (var kept = 0; kept <= Links.Count && kept < LinksMax; kept++)
        {
            if (Follows(link, Links.ElementAtOrDefault(kept - 1), genesis))
                return new VoterTrail([.. Links.Take(kept), link]);
        }
        return null;
    }

    public void Write(CanonicalWriter writer) => Canonical.WriteList(writer, Links);

    public static VoterTrail Read(ref CanonicalReader reader)
        => new(Canonical.ReadList<VoterLink>(ref reader, LinksMax, Bytes32.Length));

    /// <summary>The voters at the end of the trail.</summary>
    internal ImmutableArray<Voter> Voters(Genesis genesis) => Voter.Of(Links is [] ? genesis.Ring() : Links[^1].Ring);

    /// <summary>Why the trail is invalid; null if it is valid.</summary>
    internal string? Fault(Genesis genesis, SignatureScheme signatures, Func<FrameHeader, bool> isProved)
    {
        VoterLink? before = null;
        foreach (var link in Links)
        {
            var (certificate, header, ring) = link;
            if (!Follows(link, before, genesis))
                return $"too few of the previous voters vouch for the voters of frame {header.Number}";
            if (VoterLink.FaultOf(certificate, header, link.Voters, genesis, signatures, isProved) is { } fault)
                return fault;
            if (ring.Root != header.RingRoot)
                return $"the member list does not match frame {header.Number}";
            before = link;
        }
        return null;
    }

    /// <param name="before">Null for the genesis. The survivors named in a recovery are then trusted too.</param>
    static bool Follows(VoterLink link, VoterLink? before, Genesis genesis)
    {
        if (before is not null)
            return before.Header.Number < link.Header.Number && link.IsVouchedBy(KeysOf(before.Voters));
        return link.IsVouchedBy(KeysOf(None.Voters(genesis)))
            || genesis.Recoveries.Any(recovery => recovery.From <= link.Header.Number
                && link.IsVouchedBy(recovery.MemberKeys));
    }

    static Bytes32[] KeysOf(ImmutableArray<Voter> voters) => [.. voters.Select(static voter => voter.PublicKey)];
}
