using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Ledger;

/// <summary>Ledger event: a frame joined the head's branch. It records the rewards and their inputs, except the mesh
/// medians, whose contribution is in the provers' scores. From chain level 2 on, the storage credits follow the other
/// fields.</summary>
/// <param name="Work">Without mesh scores.</param>
/// <param name="SlotMilliseconds">The chain's slot length.</param>
/// <param name="EpochFrames">The chain's epoch length.</param>
sealed record FramePaid(EmissionComputed Emission, FrameWork Work, int SlotMilliseconds, int EpochFrames)
    : ICanonical<FramePaid>, IProjected
{
    const int ProofBytesExact = (2 * Bytes32.Length) + 8 + 4 + 4;

    /// <param name="node">Must not be a decoded node, which lacks its work.</param>
    public static FramePaid Of(FrameNode node, ConsensusProfile profile) => new(
        EmissionComputed.Of(node), node.Work!, profile.SlotMilliseconds, (int)profile.MeshEpochFrames);

    public void Write(CanonicalWriter writer)
    {
        Emission.Write(writer);
        writer.B32(Work.Leader);
        writer.Count(Work.Proofs.Count);
        foreach (var proof in Work.Proofs)
        {
            writer.B32(proof.Prover);
            writer.B32(proof.ShardId);
            writer.U64(proof.Bytes);
            writer.U32((uint)proof.Ring);
            writer.U32((uint)proof.Provers);
        }
        writer.U64(Work.WorldStateBytes);
        writer.U32((uint)Work.Rings);
        writer.U32((uint)Work.Shards);
        writer.U32((uint)SlotMilliseconds);
        writer.U32((uint)EpochFrames);
        if (Work.Credits is { } credits)
            Canonical.WriteList(writer, credits);
    }

    public static FramePaid Read(ref CanonicalReader reader)
    {
        var (emission, leader) = (EmissionComputed.Read(ref reader), reader.B32());
        var proofs = reader.List(FrameLimits.WorkSummariesMax, ProofBytesExact, static (ref r)
            => new AcceptedProof(r.B32(), r.B32(), r.U64(), (int)r.U32(), (int)r.U32()));
        var work = new FrameWork(leader, proofs, reader.U64(), (int)reader.U32()) { Shards = (int)reader.U32() };
        var (slot, epoch) = ((int)reader.U32(), (int)reader.U32());
        var credits = reader.Remaining == 0 ? null
            : Canonical.ReadList<StorageCredit>(ref reader, FrameLimits.RewardedMax, StorageCredit.BytesExact);
        return new FramePaid(emission, work with { Credits = credits }, slot, epoch);
    }
}
