using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The seats of a state, with the siblings that lead from them to its root.</summary>
sealed record SeatProof(
    Committee Committee, ValidatorSummary Summary, Bytes32 BaseRoot, Bytes32 MarketRoot, Bytes32 CoinsRoot)
    : ICanonical<SeatProof>
{
    public static SeatProof Of(ChainState state) => new(state.Validators.Committee, state.Validators.Summary,
        state.BaseRoot, state.Market.Summary.Root, state.Coins.Root);

    public bool Matches(FrameHeader header) => Committee.Root == Summary.CommitteeRoot && header.StateRoot
        == ChainState.RootOf(CoinsRoot, ChainState.RootOf(ChainState.RootOf(BaseRoot, Summary.Root), MarketRoot));

    public void Write(CanonicalWriter writer)
    {
        Committee.Write(writer);
        Summary.Write(writer);
        writer.B32(BaseRoot);
        writer.B32(MarketRoot);
        writer.B32(CoinsRoot);
    }

    public static SeatProof Read(ref CanonicalReader reader) => new(
        Committee.Read(ref reader), ValidatorSummary.Read(ref reader), reader.B32(), reader.B32(), reader.B32());
}

/// <summary>A final checkpoint of open consensus with its seats: the weighted form of a <see cref="VoterLink"/>.
/// </summary>
sealed record SeatLink(FinalityCertificate Certificate, FrameHeader Header, SeatProof Proof) : ICanonical<SeatLink>
{
    /// <summary>The signing key of each seat.</summary>
    public IReadOnlyList<Bytes32> Keys => Proof.Committee.Keys;

    /// <summary>Whether its signers hold more than a third of these seats, so that one of them is honest.</summary>
    /// <param name="trusted">The key of each seat.</param>
    public bool IsVouchedBy(IReadOnlyList<Bytes32> trusted)
    {
        var voters = Proof.Committee.Voters;
        var signers = (Certificate.Ranks(voters.Length) ?? []).Select(place => voters[place].PublicKey).ToHashSet();
        return 3 * trusted.Count(signers.Contains) > trusted.Count;
    }

    /// <summary>Why its own seats have not made it final; null if they have.</summary>
    public string? Fault(Genesis genesis, SignatureScheme signatures, Func<FrameHeader, bool> isProved)
        => Proof.Matches(Header)
            ? VoterLink.FaultOf(Certificate, Header, Proof.Committee.Voters, genesis, signatures, isProved)
            : $"the seats do not match frame {Header.Number}";

    public void Write(CanonicalWriter writer)
    {
        Certificate.Write(writer);
        Header.Write(writer);
        Proof.Write(writer);
    }

    public static SeatLink Read(ref CanonicalReader reader)
        => new(FinalityCertificate.Read(ref reader), FrameHeader.Read(ref reader), SeatProof.Read(ref reader));
}
