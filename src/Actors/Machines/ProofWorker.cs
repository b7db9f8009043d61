using Akka.Actor;
using QuilActors.Actors.Proving;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Machines;

/// <summary>The proof worker: computes VDF proofs for the leading machine, with one pooled prover per run. A run that
/// stays paused is eventually cancelled.</summary>
sealed class ProofWorker : ReceiveActor, IWithTimers
{
    /// <summary>The actor name on every machine.</summary>
    public const string Name = "prover";

    /// <summary>The idle provers to keep. A node has two runs at a time, and briefly more when it replaces
    /// them.</summary>
    const int IdleMax = 4;

    /// <summary>A run without progress for this long is cancelled; normal runs are shorter. Watching the requester
    /// instead would cost several messages per proof.</summary>
    static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(1);

    /// <summary>The active runs, keyed by prover.</summary>
    readonly Dictionary<IActorRef, Run> _runs = [];
    readonly Stack<IActorRef> _idle = new();
    readonly Props _prover;

    /// <param name="prover">Creates a prover that uses the protocol of <see cref="VdfProverActor"/>.</param>
    public ProofWorker(Props prover)
    {
        _prover = prover;
        Receive<ProofWanted>(OnWanted);
        Receive<ProofSteered>(steered => ProverOf(new Run(Sender, steered.RunId))?.Tell(steered.Order switch
        {
            ProofOrder.Pause => new PauseVdf(steered.RunId),
            ProofOrder.Resume => new ResumeVdf(steered.RunId),
            _ => new CancelVdf(steered.RunId),
        }));
        Receive<Run>(silent => ProverOf(silent)?.Tell(new CancelVdf(silent.Id)));
        Receive<VdfProgressed>(told =>
        {
            var run = _runs[Sender];
            Timers.StartSingleTimer(run, run, SilenceMax);
            run.Asker.Tell(new ProofGoesOn(told.RunId, told.Progress.Position, told.Progress.Total,
                (uint)told.Progress.PerSecond, told.Stage, told.IsPaused));
        });
        Receive<VdfDone>(done => End().Tell(new ProofEnded(done.RunId, done.Proof)));
        Receive<VdfFailed>(failed => End().Tell(new ProofEnded(failed.RunId, ReadOnlyMemory<byte>.Empty)));
        Receive<VdfCancelled>(_ => End());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    IActorRef? ProverOf(Run run) => _runs.FirstOrDefault(one => one.Value == run).Key;

    void OnWanted(ProofWanted wanted)
    {
        var run = new Run(Sender, wanted.RunId);
        if (ProverOf(run) is not null)
            return;
        if (!VdfProfile.TryFind(wanted.Profile, out var profile))
        {
            Sender.Tell(new ProofEnded(wanted.RunId, ReadOnlyMemory<byte>.Empty));
            return;
        }
        var prover = _idle.TryPop(out var idle) ? idle : Context.ActorOf(_prover);
        _runs.Add(prover, run);
        Timers.StartSingleTimer(run, run, SilenceMax);
        prover.Tell(new StartVdf(wanted.RunId, wanted.Challenge, wanted.Difficulty, profile));
    }

    /// <summary>Returns the sending prover to the pool.</summary>
    /// <returns>The requester of its run.</returns>
    IActorRef End()
    {
        if (!_runs.Remove(Sender, out var run))
            return ActorRefs.Nobody;
        Timers.Cancel(run);
        if (_idle.Count < IdleMax)
            _idle.Push(Sender);
        else
            Context.Stop(Sender);
        return run.Asker;
    }

    sealed record Run(IActorRef Asker, ulong Id);
}
