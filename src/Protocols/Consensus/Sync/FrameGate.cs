using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Which gossiped frames of an open chain are worth memory and a VDF verification. This is policy, not a
/// validity rule: sync fetches a frame that was turned away once another leader has built on it.</summary>
sealed class FrameGate(ConsensusProfile profile)
{
    /// <summary>A third of the seats cannot fill <see cref="FrameValidator.FramesMax"/> with this many each.</summary>
    public const int InValidationMax = 4;

    const int SlotsAheadMax = 8;

    readonly RecentHashes _offenders = new(2 * FrameLimits.VotersMax);

    /// <summary>The prover has signed an invalid VDF proof or two frames for one turn.</summary>
    public void Bar(Bytes32 prover) => _offenders.Add(prover);

    /// <summary>Why a frame is ignored; null if it is validated.</summary>
    /// <param name="inValidation">Other frames of its prover.</param>
    public string? Refusal(FrameHeader header, FrameNode head, int inValidation, Instant now)
    {
        if (!head.State.Validators.IsOpen)
            return null;
        if (header.Number <= head.State.Final)
            return "another frame with its number is final";
        if (header.TimestampMs > now.UnixMilliseconds + (SlotsAheadMax * profile.SlotMilliseconds))
            return "its timestamp is far in the future";
        if (_offenders.Contains(header.Prover))
            return "its prover has signed an invalid proof or two frames for one turn";
        return inValidation < InValidationMax ? null : "too many frames of its prover are being validated";
    }
}
