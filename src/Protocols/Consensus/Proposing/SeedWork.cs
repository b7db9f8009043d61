using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>One node's part in computing seeds: whether it proves the step that is due, and which submissions it
/// verifies. Two seats begin at once, and two more join whenever the step is overdue.</summary>
/// <param name="publicKey">This node's signing key.</param>
/// <param name="keySeed">The seed of that key.</param>
sealed class SeedWork(ChainRules rules, Bytes32 publicKey, ReadOnlyMemory<byte> keySeed)
{
    const int ProversAtOnce = 2;

    /// <summary>How often, in frames, a step that no frame has included is gossiped again.</summary>
    const ulong RepeatFrames = 4;

    readonly Bytes32 _self = ChainHashes.AddressOf(publicKey);

    /// <summary>The voters whose submission for the due step has been verified.</summary>
    readonly HashSet<Bytes32> _tried = [];
    bool _hasTriedOther;
    FrameNode? _head;
    EpochSeed? _due;
    ulong _readyAt;

    /// <summary>The verified step that is due, for this node's next frame and for gossip.</summary>
    public Request? Ready { get; private set; }

    /// <summary>The input that this node should be proving; null for none.</summary>
    public Bytes32? ToProve { get; private set; }

    public bool IsRepeatDue => Ready is not null && _head!.Number > _readyAt
        && (_head.Number - _readyAt) % RepeatFrames == 0;

    public void OnHead(FrameNode head)
    {
        var due = SeedRules.After(head, rules.Profile).Due;
        if (due?.Value != _due?.Value || Ready?.Expires <= head.Number)
        {
            (Ready, ToProve) = (null, null);
            _tried.Clear();
        }
        (_head, _due, _hasTriedOther) = (head, due, false);
        if (due is null || Ready is not null)
            return;
        var turns = 1 + (int)((head.Number + 1 - due.DueSince) / rules.Profile.Seeds.StepFrames);
        if (LeaderSchedule.Order(head.State, due.Value, due.Value.Prefix).Take(turns * ProversAtOnce).Contains(_self))
            ToProve = due.Value;
    }

    /// <summary>The step of a submission, if its proof is to be verified. A voter gets one verification per step, and
    /// all other keys together get one per frame.</summary>
    /// <param name="refusal">The verdict otherwise.</param>
    public SeedStep? Admit(Request request, out Verdict refusal)
    {
        refusal = Verdict.Reject;
        if (!SeedStep.IsKindOf(request) || request.BodyAs<SeedStep>() is not { } step)
            return null;
        // The sender's head may differ.
        refusal = Verdict.Ignore;
        if (Ready is not null || step.Input != _due?.Value)
            return null;
        var signer = ChainHashes.AddressOf(request.PublicKey);
        var isVoter = Voter.IndexOf(_head!.State.Voters, signer) >= 0;
        if ((isVoter ? _tried.Contains(signer) : _hasTriedOther)
            || rules.CheckRequest(request, _head) != FrameReject.None)
            return null;
        if (isVoter)
            _tried.Add(signer);
        else
            _hasTriedOther = true;
        return step;
    }

    /// <summary>Takes a step that this node has proved or verified. It signs its own request for it, so that a
    /// submitter cannot make the step expire.</summary>
    /// <returns>False if the step is no longer needed.</returns>
    public bool OnValid(SeedStep step)
    {
        if (Ready is not null || step.Input != _due?.Value)
            return false;
        var expires = _head!.Number + (FrameLimits.ExpiryFramesMax / 2);
        var request = new Request(
            _head.Header.Filter, (byte)step.Kind, 0, step.ToArray(), Bytes32.Zero, 0, expires, publicKey, default);
        (Ready, ToProve, _readyAt) = (request.Signed(keySeed), null, _head.Number);
        return true;
    }
}
