using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Which applicant a member sponsors. The chain records one applicant per sponsor, so all members must choose
/// the same one and stay with it until it is admitted.</summary>
static class Admissions
{
    /// <summary>Frames for which the order of manually admitted applicants is fixed: several rounds of finality.
    /// </summary>
    public const ulong TurnFrames = 128;

    /// <summary>The key to sponsor now; null if there is none, or if the chain already has this member's choice.
    /// </summary>
    /// <param name="applicants">Those this member accepts. Invited ones come first, because every member accepts them.
    /// The others take turns, so that one whom too few operators admitted does not block the rest.</param>
    public static Bytes32? Next(Bytes32 sponsor, IEnumerable<(Bytes32 Key, bool IsInvited)> applicants, FrameNode head)
    {
        var first = applicants
            .Where(one
                => MemberRules.NeedsAdmission(head.State.Ring.Find(Bytes32.Zero, ChainHashes.AddressOf(one.Key))))
            .OrderBy(one => !one.IsInvited)
            .ThenBy(one => one.IsInvited ? ChainHashes.AddressOf(one.Key) : Rank(one.Key, head.Number / TurnFrames))
            .Select(one => (Bytes32?)one.Key).FirstOrDefault();
        return first is { } key && MemberRules.IsWanted(sponsor, key, head) ? key : null;
    }

    static Bytes32 Rank(Bytes32 key, ulong turn) => ChainHashes.Order.Of(output =>
    {
        var writer = new CanonicalWriter(output);
        writer.U64(turn);
        writer.B32(key);
    });
}
