using Akka.Actor;

namespace QuilActors.Actors.Proving;

/// <summary>Pipelined VDF verification: during sync, upcoming proofs are verified while the current frame or pulse is
/// validated and stored.</summary>
/// <param name="verifiers">/user/verifiers.</param>
sealed class VerificationPipeline(IActorRef verifiers)
{
    /// <summary>The limit on checks whose result has not been requested yet.</summary>
    public const int Max = 16;

    readonly List<Check> _checks = [];

    /// <summary>Whether one more may begin.</summary>
    public bool HasRoom => _checks.Count < Max;

    /// <summary>Starts a check if there is capacity, evicting a finished but unused one if necessary.</summary>
    public void Begin(VerifyVdf request)
    {
        if (_checks.Exists(check => check.IsOf(request)))
            return;
        if (!HasRoom && _checks.FindIndex(check => check.Verdict is not null) is var done and >= 0)
            _checks.RemoveAt(done);
        if (!HasRoom)
            return;
        _checks.Add(new Check(request));
        verifiers.Tell(request);
    }

    /// <summary>Requests a result, reusing an earlier check if there is one. The actor receives a
    /// <see cref="VdfVerified"/> for the returned request.</summary>
    /// <param name="self">The actor.</param>
    public VerifyVdf Take(VerifyVdf request, IActorRef self)
    {
        var index = _checks.FindIndex(check => check.IsOf(request));
        if (index < 0)
        {
            verifiers.Tell(request);
            return request;
        }
        var check = _checks[index];
        _checks.RemoveAt(index);
        if (check.Verdict is not null)
            self.Tell(check.Verdict);
        return check.Request;
    }

    /// <summary>Keeps a result until it is requested. An inconclusive check is dropped, and repeated on
    /// request.</summary>
    public void OnVerified(VdfVerified verified)
    {
        var index = _checks.FindIndex(check => ReferenceEquals(check.Request, verified.Request));
        if (index < 0)
            return;
        if (verified.Verdict.IsValid || verified.Verdict.IsInvalid)
            _checks[index].Verdict = verified;
        else
            _checks.RemoveAt(index);
    }

    sealed class Check(VerifyVdf request)
    {
        public VerifyVdf Request => request;

        public VdfVerified? Verdict { get; set; }

        public bool IsOf(VerifyVdf other) => request.Difficulty == other.Difficulty
            && request.Challenge.Span.SequenceEqual(other.Challenge.Span)
            && request.Proof.Span.SequenceEqual(other.Proof.Span);
    }
}
