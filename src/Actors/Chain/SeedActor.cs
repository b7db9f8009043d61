using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/seeds: hosts <see cref="SeedWork"/> once the members have voted to open consensus. The
/// chain records each step, so it has no journal.</summary>
sealed class SeedActor : ReceiveActor, IInspectable
{
    readonly ChainSettings _settings;
    readonly SeedWork _work;
    readonly IActorRef _prover;
    readonly string _topic;
    readonly Dictionary<VerifyVdf, (SeedStep Step, long Ticket, IActorRef Topic)> _checks
        = new(ReferenceEqualityComparer.Instance);

    Bytes32? _proving;
    ulong _run;

    public SeedActor(ChainSettings settings, ChainRules rules)
    {
        _settings = settings;
        _work = new SeedWork(rules, settings.Identity.PublicKey, settings.Identity.Seed);
        _prover = Context.ActorOf(settings.Prover, "vdf");
        _topic = TopicNames.Seeds(settings.Genesis);
        Receive<FollowHead>(head => OnHead(head.Change.To));
        Receive<Candidate>(OnCandidate);
        Receive<VdfVerified>(OnVerified);
        Receive<VdfDone>(done =>
        {
            if (EndRun(done.RunId) is { } input && Take(new SeedStep(input, done.Proof)))
                Gossip();
        });
        // The next head starts another run.
        Receive<VdfFailed>(failed => { EndRun(failed.RunId); });
        Receive<VdfCancelled>(cancelled => { EndRun(cancelled.RunId); });
        Receive<VdfBusy>(busy => { EndRun(busy.RunId); });
        Receive<VdfProgressed>(_ => { });
        Receive<Published>(_ => { });
        Receive<PublishFailed>(_ => { });
    }

    ConsensusProfile Profile => _settings.Genesis.Profile;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["proving"] = _proving?.ToShortString() ?? "no",
        ["step"] = _work.Ready is null ? "none" : "waits for a frame",
    };

    protected override void PreStart() => _settings.Topics.Tell(new JoinTopic(_topic, Self) { ValidatesSlowly = true });

    void OnHead(FrameNode head)
    {
        _work.OnHead(head);
        if (_work.IsRepeatDue)
            Gossip();
        UpdateRun();
    }

    void OnCandidate(Candidate candidate)
    {
        var refusal = Verdict.Reject;
        if (!Canonical.TryRead<Request>(candidate.Data.Span, out var request)
            || _work.Admit(request, out refusal) is not { } step)
        {
            Sender.Tell(new Validated(candidate.Ticket, refusal));
            return;
        }
        var check = VdfLink.CheckOf(step, Profile);
        _checks.Add(check, (step, candidate.Ticket, Sender));
        _settings.Verifiers.Tell(check);
    }

    void OnVerified(VdfVerified verified)
    {
        if (!_checks.Remove(verified.Request, out var asked))
            return;
        var verdict = verified.Verdict.IsInvalid ? Verdict.Reject
            : !verified.Verdict.IsValid ? Verdict.LocalFault
            : Take(asked.Step) ? Verdict.Accept : Verdict.Ignore;
        asked.Topic.Tell(new Validated(asked.Ticket, verdict));
    }

    bool Take(SeedStep step)
    {
        if (!_work.OnValid(step))
            return false;
        Context.Parent.Tell(new SeedStepKnown(_work.Ready!));
        UpdateRun();
        return true;
    }

    void Gossip() => _settings.Topics.Tell(new Publish(_topic, Canonical.ToArray(_work.Ready!)));

    void UpdateRun()
    {
        if (_proving == _work.ToProve)
            return;
        if (_proving is not null)
            _prover.Tell(new CancelVdf(_run));
        _proving = _work.ToProve;
        if (_proving is { } input)
            _prover.Tell(new StartVdf(++_run, input.ToArray(), Profile.Seeds.StepDifficulty, VdfLink.Profile(Profile)));
    }

    /// <returns>The run's input; null if it was already abandoned.</returns>
    Bytes32? EndRun(ulong run)
    {
        if (run != _run)
            return null;
        (var input, _proving) = (_proving, null);
        return input;
    }
}
