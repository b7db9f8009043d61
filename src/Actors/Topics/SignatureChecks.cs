using Akka.Actor;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Topics;

/// <summary>Batches the signatures of one burst for the verifiers.</summary>
sealed class SignatureChecks(IActorRef verifiers, SignatureScheme scheme)
{
    readonly List<VerifySignature> _waiting = [];

    public void Add(RouterEffect.VerifySignature check)
        => _waiting.Add(new VerifySignature(check.Ticket, check.Key, check.Message, check.Signature));

    /// <summary>Verifies a lone signature inline, which is faster than a round trip to the verifiers.</summary>
    public bool TryCheckLone(Router router, Instant now)
    {
        if (_waiting.Count != 1 || router.ChecksPending != 1)
            return false;
        var lone = _waiting[0];
        _waiting.Clear();
        var valid = scheme.Verify(lone.Key, lone.Message.Span, lone.Signature.Span);
        router.On(new RouterInput.SignatureChecked(lone.Ticket, valid), now);
        return true;
    }

    public void TellVerifiers()
    {
        if (_waiting.Count == 0)
            return;
        verifiers.Tell(new VerifySignatures([.. _waiting]));
        _waiting.Clear();
    }
}
