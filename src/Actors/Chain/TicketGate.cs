using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Proving;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>To the gate: a ticket that has passed all checks but that of its proof. The parent gets one
/// <see cref="TicketChecked"/> for it.</summary>
/// <param name="Asker">Who waits for the parent's answer.</param>
/// <param name="Candidate">The number of the gossip message; null for a submission.</param>
sealed record AdmitTicket(Request Request, PeerOrigin From, bool IsVoter, IActorRef Asker, long? Candidate);

/// <param name="Proof">Busy if it exceeded a budget.</param>
sealed record TicketChecked(AdmitTicket Check, VdfVerdict Proof)
{
    /// <summary>For gossip, which relays only what the pool has taken, and penalises only a forgery.</summary>
    public Verdict GossipVerdict(bool isAdded)
        => isAdded ? Verdict.Accept : Proof.IsInvalid ? Verdict.Reject : Verdict.Ignore;

    /// <summary>For a submitter, if the pool does not have the ticket.</summary>
    public string Refusal => Proof.IsValid ? "the ticket already waits for a frame, or too many requests do"
        : Proof.IsInvalid ? "the ticket's proof is wrong"
        : "too many tickets wait for verification, or this peer has sent a forged one; try again later";
}

/// <summary>tickets: has the proofs of new tickets verified on the spare thread, in the order of a
/// <see cref="TicketQueue{T}"/>.</summary>
sealed class TicketGate : ReceiveActor, IWithTimers, IInspectable, IHasPools
{
    /// <summary>Only a verifier pool that has restarted leaves a request unanswered.</summary>
    static readonly TimeSpan VerdictTimeout = TimeSpan.FromMinutes(1);

    readonly ConsensusProfile _profile;
    readonly IActorRef _verifiers;
    readonly TicketQueue<AdmitTicket> _queue;
    Instant? _timer;
    long _valid, _forged, _dropped;

    public TicketGate(ConsensusProfile profile, IActorRef verifiers)
    {
        (_profile, _verifiers) = (profile, verifiers);
        _queue = new(check =>
        {
            _dropped++;
            Context.Parent.Tell(new TicketChecked(check, VdfVerdict.NotChecked(VdfReject.Busy)));
        });
        On<AdmitTicket>(check => _queue.Add(check,
            new Bytes32(VdfLink.CheckOf(check.Request, profile).Challenge.Span), check.From, check.IsVoter, Now));
        On<VdfVerdict>(OnVerdict);
        On<Due>(_ => _timer = null);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Steady(Context.System);

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["valid"] = _valid,
        ["forged"] = _forged,
        ["over budget"] = _dropped,
        ["recent forgers"] = _queue.BannedPeers,
    };

    public void Measure(PoolGauge gauge) => gauge("tickets", _queue.Count, TicketQueue<AdmitTicket>.WaitingMax);

    void On<T>(Action<T> input) => Receive<T>(message =>
    {
        input(message);
        var now = Now;
        if (_queue.Next(now) is { } next)
        {
            var verify = VdfLink.CheckOf(next.Request, _profile) with { IsSpare = true };
            Background.Pipe(() => _verifiers.Ask<VdfVerified>(verify, VerdictTimeout), Self,
                success: static verified => verified.Verdict,
                failure: static _ => VdfVerdict.NotChecked(VdfReject.Cancelled));
        }
        Timers.SetDeadline(new Due(), ref _timer, _queue.Deadline, now);
    });

    void OnVerdict(VdfVerdict verdict)
    {
        var check = verdict.IsValid ? _queue.OnValid()
            : verdict.IsInvalid ? _queue.OnForged(Now) : _queue.OnUnchecked();
        _valid += verdict.IsValid ? 1 : 0;
        // A flood is reported at each doubling.
        if (verdict.IsInvalid && long.IsPow2(++_forged))
        {
            Context.GetLogger().Warning("peer {0} sent a forged ticket ({1}); {2} since the start",
                check.From.Peer.ToShortString(), verdict, _forged);
        }
        Context.Parent.Tell(new TicketChecked(check, verdict));
    }

    sealed record Due;
}
