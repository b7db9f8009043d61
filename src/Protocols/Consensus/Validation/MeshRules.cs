using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The rules for including mesh reports in a frame. Only reports from ring 0 count, so no others are
/// accepted.</summary>
sealed class MeshRules(Genesis genesis, SignatureScheme signatures)
{
    /// <summary>The epoch that reports in a child of the parent must cover; null in the first epoch, and once
    /// consensus is open.</summary>
    public uint? ReportedBehind(FrameNode parent) => !parent.State.Validators.IsOpen
        && (parent.Number + 1) / genesis.Profile.MeshEpochFrames is > 0 and var epoch ? (uint)(epoch - 1) : null;

    /// <summary>Whether a report is well-formed and signed, regardless of its epoch.</summary>
    /// <param name="parent">Its state says who is a member.</param>
    public bool IsValid(MeshReport report, FrameNode parent)
        => Fits(report, parent, out var reporter) && signatures.Verify(
            reporter.Member.PublicKey.ToArray(), report.SignedHash().ToArray(), report.Signature.Span);

    /// <summary>Whether the reporter and all listed peers are still members.</summary>
    bool Fits(MeshReport report, FrameNode parent, out RingMember reporter)
    {
        reporter = parent.State.Ring.Active(Bytes32.Zero).Take(ConsensusLimits.RingMembers)
            .FirstOrDefault(member => member.Address == report.Reporter)!;
        if (report.Filter != genesis.Filter || reporter is null)
            return false;
        Bytes32? last = null;
        foreach (var (peer, _) in report.Entries)
        {
            if (peer <= last || peer == report.Reporter || !parent.State.Ring.IsActive(Bytes32.Zero, peer))
                return false;
            last = peer;
        }
        return true;
    }

    /// <summary>Selects the reports that a child of the parent includes.</summary>
    /// <param name="known">Reports that were valid on arrival.</param>
    public IReadOnlyList<MeshReport> Cut(FrameNode parent, IEnumerable<MeshReport> known)
    {
        var epoch = ReportedBehind(parent);
        var included = EpochOfChild(parent).Reports;
        return [.. known.Where(report => report.Epoch == epoch && !included.ContainsKey(report.Reporter)
                && Fits(report, parent, out _))
            .OrderBy(report => report.Reporter).Take(FrameLimits.MeshReportsMax)];
    }

    /// <summary>Reports must ascend by reporter, with one per reporter and epoch.</summary>
    internal bool AreValid(IReadOnlyList<MeshReport> reports, FrameNode parent)
    {
        if (reports.Count == 0)
            return true;
        var (epoch, included) = (ReportedBehind(parent), EpochOfChild(parent).Reports);
        for (var i = 0; i < reports.Count; i++)
        {
            if (reports[i].Epoch != epoch || included.ContainsKey(reports[i].Reporter)
                || (i > 0 && reports[i].Reporter <= reports[i - 1].Reporter) || !IsValid(reports[i], parent))
                return false;
        }
        return true;
    }

    /// <summary>The mesh epoch that a child of the parent starts from.</summary>
    internal MeshEpoch EpochOfChild(FrameNode parent)
        => parent.Mesh.At(parent.Number + 1, parent.State.Ring, genesis.Profile);
}
