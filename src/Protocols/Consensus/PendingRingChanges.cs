using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The kind of a membership change: a member's request, or a penalty.</summary>
enum RingChangeKind : byte
{
    Join = MemberRequestKind.Join,
    ConfirmJoin = MemberRequestKind.ConfirmJoin,
    Leave = MemberRequestKind.Leave,
    ConfirmLeave = MemberRequestKind.ConfirmLeave,
    Pause = MemberRequestKind.Pause,
    Resume = MemberRequestKind.Resume,
    Admit = MemberRequestKind.Admit,

    /// <summary>It was silent for too long.</summary>
    Evict,

    /// <summary>It equivocated.</summary>
    Kick,

    Level = MemberRequestKind.Level,
    Revoke = MemberRequestKind.Revoke,
}

/// <summary>A membership change included in a frame. It takes effect once that frame is final, so two branches that
/// could both become final have the same members.</summary>
/// <param name="Frame">Number of that frame.</param>
/// <param name="Step">The kind of change.</param>
/// <param name="PublicKey">The member concerned, or the sponsor of an admission.</param>
/// <param name="Subject">The key being admitted, or the level voted for.</param>
/// <param name="Asked">Number of the head when the request was signed.</param>
sealed record RingChange(ulong Frame, RingChangeKind Step, Bytes32 PublicKey, Bytes32 Subject, ulong Asked)
{
    public const int BytesExact = (2 * 8) + 1 + (2 * Bytes32.Length);

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Frame);
        writer.U8((byte)Step);
        writer.B32(PublicKey);
        writer.B32(Subject);
        writer.U64(Asked);
    }

    public static RingChange Read(ref CanonicalReader reader)
        => new(reader.U64(), (RingChangeKind)reader.U8(), reader.B32(), reader.B32(), reader.U64());
}

/// <summary>The membership changes in progress at one state of a branch.</summary>
/// <param name="Tallied">The newest checkpoint whose silent voters were noted.</param>
/// <param name="Changed">The frame in which the Active members changed last.</param>
/// <param name="Waiting">Changes that have not taken effect yet, oldest first.</param>
/// <param name="Admitted">The key that each member sponsors, by the member's address.</param>
sealed record PendingRingChanges(
    ulong Tallied, ulong Changed, ImmutableQueue<RingChange> Waiting,
    ImmutableSortedDictionary<Bytes32, Bytes32> Admitted)
{
    public static PendingRingChanges None { get; } = new(0, 0, [], ImmutableSortedDictionary<Bytes32, Bytes32>.Empty);

    /// <summary>The final votes for a higher level, by the member's address.</summary>
    public ImmutableSortedDictionary<Bytes32, int> LevelVotes { get; init; }
        = ImmutableSortedDictionary<Bytes32, int>.Empty;

    public bool IsWaiting(Bytes32 publicKey) => Waiting.Any(change => change.PublicKey == publicKey);
}
