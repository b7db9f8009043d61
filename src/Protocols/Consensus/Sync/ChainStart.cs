using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The proof counts of one prover on a branch.</summary>
/// <param name="Accepted">Proofs that frames include.</param>
/// <param name="Missed">Challenges without an answer.</param>
readonly record struct ProofTally(Bytes32 Prover, ulong Accepted, ulong Missed)
{
    const int BytesExact = Bytes32.Length + 2 * 8;

    public static void WriteAll(CanonicalWriter writer, IReadOnlyList<ProofTally> tallies)
    {
        writer.Count(tallies.Count);
        foreach (var (prover, accepted, missed) in tallies)
        {
            writer.B32(prover);
            writer.U64(accepted);
            writer.U64(missed);
        }
    }

    public static IReadOnlyList<ProofTally> ReadAll(ref CanonicalReader reader)
        => reader.List(int.MaxValue, BytesExact, static (ref r) => new ProofTally(r.B32(), r.U64(), r.U64()));
}

/// <summary>A state snapshot from which a node can start instead of frame 0: a frame that no reorg can undo, with its
/// derived state. Every node that has the frame encodes the same bytes.</summary>
/// <param name="Root">The frame with its state.</param>
/// <param name="Pulse">The pulse that it names.</param>
/// <param name="Tallies">The proof counts of the frame's branch, by prover.</param>
sealed record ChainStart(FrameNode Root, MasterFrame Pulse, IReadOnlyList<ProofTally> Tallies)
    : ICanonical<ChainStart>
{
    /// <summary>Whether the parts are consistent and a known member signed the frame. Once consensus is open its
    /// leader may be anyone, and only those who offer the snapshot vouch for it.</summary>
    public bool IsSound(Genesis genesis, ProverRing members, SignatureScheme signatures)
        => Root.Header.Filter == genesis.Filter && Root.Number > 0 && Root.CheckRoots() == FrameReject.None
            && Pulse.Number == Root.Header.MasterNumber && Pulse.Difficulty == genesis.Profile.MasterDifficulty
            && Pulse.VdfOutput.Length == genesis.Profile.VdfOutputBytes
            && Pulse.Y.Span.SequenceEqual(Root.MasterOutputY.Span)
            && (Root.State.Validators.IsOpen || IsSignedBy(members, signatures));

    bool IsSignedBy(ProverRing members, SignatureScheme signatures)
        => members.Find(Bytes32.Zero, Root.Header.Prover) is { } prover
            && signatures.Verify(prover.Member.PublicKey.ToArray(), Root.Header.HeaderHash().ToArray(),
                Root.Header.Signature.Span);

    public void Write(CanonicalWriter writer)
    {
        Root.Write(writer);
        Pulse.Write(writer);
        ProofTally.WriteAll(writer, Tallies);
    }

    public static ChainStart Read(ref CanonicalReader reader)
        => new(FrameNode.Read(ref reader), MasterFrame.Read(ref reader), ProofTally.ReadAll(ref reader));
}
