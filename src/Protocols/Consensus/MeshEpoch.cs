using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The mesh scores of a branch. The frames of an epoch include ring 0's reports on the previous epoch, and
/// their medians apply in the next one. The scores depend only on the branch, so all nodes agree on them.</summary>
sealed class MeshEpoch
{
    /// <summary>The fewest reporters for which a median is meaningful.</summary>
    public const int ReportersMin = 3;

    internal MeshEpoch(
        ulong number, ImmutableSortedDictionary<Bytes32, MeshReport> reports,
        ImmutableSortedDictionary<Bytes32, byte> medians)
        => (Number, Reports, Medians) = (number, reports, medians);

    internal static MeshEpoch First { get; } = new(
        0, ImmutableSortedDictionary<Bytes32, MeshReport>.Empty, ImmutableSortedDictionary<Bytes32, byte>.Empty);

    /// <summary>Frame number / E.</summary>
    public ulong Number { get; }

    /// <summary>The reports on the previous epoch that the branch has included so far, by reporter.</summary>
    public ImmutableSortedDictionary<Bytes32, MeshReport> Reports { get; }

    /// <summary>The scores that apply in this epoch, by member, 0 to 255. A missing member has 0.</summary>
    public ImmutableSortedDictionary<Bytes32, byte> Medians { get; }

    /// <summary>What a member reports of a peer. Verified work counts only once all members count it.</summary>
    internal static byte Reported(ScoreReport score, int level) => level >= ChainLevel.Longevity ? score.Quantised
        : ScoreReport.Quantise(score.ScoreForEarnings - score.WorkPoints);

    /// <summary>The lower median of ring 0's reports on a peer, excluding its own; 0 if fewer than three, or fewer than
    /// two thirds of the ring, reported. A dishonest third cannot move it outside the honest values.</summary>
    public static byte MedianOf(Bytes32 peer, IReadOnlyCollection<Bytes32> ring, IEnumerable<MeshReport> reports)
    {
        List<byte> values = [.. reports.Where(report => report.Reporter != peer && ring.Contains(report.Reporter))
            .SelectMany(report => report.Entries.Where(entry => entry.Peer == peer)).Select(entry => entry.Score)];
        if (values.Count < ReportersMin || 3 * values.Count < 2 * ring.Count)
            return 0;
        values.Sort();
        return values[(values.Count - 1) / 2];
    }

    /// <summary>The epoch as seen by the branch's next frame, which has this number.</summary>
    /// <param name="ring">The ring of that frame's parent.</param>
    internal MeshEpoch At(ulong number, ProverRing ring, ConsensusProfile profile)
    {
        var epoch = number / profile.MeshEpochFrames;
        if (epoch == Number)
            return this;
        Bytes32[] members = [.. ring.Active(Bytes32.Zero).Select(member => member.Address)];
        var first = members.Take(ConsensusLimits.RingMembers).ToArray();
        return new MeshEpoch(
            epoch, ImmutableSortedDictionary<Bytes32, MeshReport>.Empty,
            members.Select(member => KeyValuePair.Create(member, MedianOf(member, first, Reports.Values)))
                .Where(pair => pair.Value > 0).ToImmutableSortedDictionary());
    }

    internal MeshEpoch With(IReadOnlyList<MeshReport> reports) => reports.Count == 0
        ? this
        : new MeshEpoch(
            Number, Reports.AddRange(reports.Select(report => KeyValuePair.Create(report.Reporter, report))), Medians);
}
