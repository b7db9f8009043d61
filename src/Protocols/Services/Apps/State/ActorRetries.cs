using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides whether to repeat a request to an actor, with exponential backoff.</summary>
sealed class ActorRetries(Instant start, TimeSpan time)
{
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(25), TimeSpan.FromSeconds(1));

    readonly Instant _deadline = start + (time < ActorLimits.CallTimeMax ? time : ActorLimits.CallTimeMax);
    bool _isInDoubt;

    public TimeSpan Pause { get; private set; } = Pauses.First;

    public ActorRequest Next(ActorRequest request, Instant now)
        => request with { IsInDoubt = _isInDoubt, TimeLeft = _deadline - now > Pause ? _deadline - now : Pause };

    /// <returns>The reply for the caller, or null to try again after <see cref="Pause"/>.</returns>
    public ActorReply? OnReply(ActorReply reply, Instant now)
    {
        _isInDoubt |= reply.Outcome == ActorOutcome.InDoubt;
        if (reply.IsFinal || (reply.Outcome == ActorOutcome.Overloaded && !_isInDoubt))
            return reply;
        Pause = Pauses.After(Pause);
        // An attempt without the time to finish would only turn a definite failure into an unknown outcome.
        if (now + Pause + Pause < _deadline)
            return null;
        return !_isInDoubt ? reply
            : ActorReply.InDoubt($"the call may or may not have taken effect ({reply.Message})");
    }
}
