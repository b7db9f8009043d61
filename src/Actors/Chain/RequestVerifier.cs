using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Chain;

/// <summary>A request from gossip whose signatures are valid. Answer: <see cref="Validated"/>.</summary>
sealed record SignedCandidate(Candidate Candidate, Request Request);

/// <summary>A <see cref="SubmitRequest"/> whose signatures are valid.</summary>
sealed record SignedSubmission(Request Request, PeerOrigin? From);

/// <summary>Puts the requests of a frame into the cache, up to the first invalid one.</summary>
/// <param name="Then">The answer.</param>
sealed record VerifyRequests(IReadOnlyList<Request> Requests, object Then);

/// <summary>filter-&lt;id&gt;/requests and reel/requests: verifies the signatures of requests on its own thread, so
/// that its parent finds them in <see cref="VerifiedRequests"/>. The pool and the frames each have one, so a frame does
/// not wait behind a burst of gossip.</summary>
sealed class RequestVerifier : ReceiveActor
{
    readonly List<(SignedCandidate Signed, IActorRef Topic)> _passed = [];

    RequestVerifier(VerifiedRequests verified)
    {
        Receive<Candidate>(candidate =>
        {
            if (Canonical.TryRead<Request>(candidate.Data.Span, out var request) && verified.IsSigned(request))
                PassOn(new SignedCandidate(candidate, request));
            else
                Sender.Tell(new Validated(candidate.Ticket, Verdict.Reject));
        });
        Receive<Flush>(_ =>
        {
            foreach (var (signed, topic) in _passed)
                Context.Parent.Tell(signed, topic);
            _passed.Clear();
        });
        Receive<SubmitRequest>(submit =>
        {
            if (verified.IsSigned(submit.Request))
                Context.Parent.Forward(new SignedSubmission(submit.Request, submit.From));
            else
                Sender.Tell(new RequestRefused(
                    submit.Request.RequestHash(), "the request is not valid: it has a wrong signature"));
        });
        Receive<VerifyRequests>(frame =>
        {
            _ = frame.Requests.All(verified.IsSigned);
            Sender.Tell(frame.Then);
        });
    }

    public static Props Props(VerifiedRequests verified)
        => NodeProps.Of(() => new RequestVerifier(verified)).WithDispatcher(NodeSystem.PinnedDispatcher);

    /// <summary>Waits for the candidates that are already in the mailbox, so that a burst shares the wakeups of threads
    /// and the RPCs that forward it.</summary>
    void PassOn(SignedCandidate signed)
    {
        if (_passed.Count == 0)
            Self.Tell(new Flush());
        _passed.Add((signed, Sender));
    }

    sealed record Flush;
}
