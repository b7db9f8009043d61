using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Members who sign a frame or build on it attest that they accepted its work. Enough of them stand in for
/// proof bodies that nobody keeps any more.</summary>
static class WorkWitnesses
{
    /// <summary>Successors of a frame that are searched for witnesses.</summary>
    public const int SuccessorsMax = 128;

    /// <summary>More than can be faulty, and never the leader alone unless it is the only member.</summary>
    public static int Needed(int voters) => Math.Min(voters, Math.Max(2, voters - Voter.QuorumSize(voters) + 1));

    /// <param name="header">Its signature has been checked.</param>
    /// <param name="successors">Unverified headers, the frame's child first.</param>
    public static bool Suffice(
        ChainRules rules, FrameNode parent, FrameHeader header, IEnumerable<FrameHeader> successors)
    {
        var ring = parent.State.Ring;
        var needed = Needed(Math.Min(ring.Active(Bytes32.Zero).Count, FrameLimits.VotersMax));
        var witnesses = new HashSet<Bytes32> { header.Prover };
        var ancestors = parent.Headers.Copy();
        foreach (var next in successors.Take(SuccessorsMax).TakeWhile(_ => witnesses.Count < needed))
        {
            // A parent selector binds only through the delay proof; the root of all earlier headers binds by itself.
            ancestors.Append(header.HeaderHash().ToArray());
            if (next.MmrRoot != ancestors.Root)
                break;
            if (!witnesses.Contains(next.Prover) && ring.IsActive(Bytes32.Zero, next.Prover))
            {
                if (rules.CheckSignature(parent, next) != FrameReject.None)
                    break;
                witnesses.Add(next.Prover);
            }
            header = next;
        }
        return witnesses.Count >= needed;
    }
}
