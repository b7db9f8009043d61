using Akka.Actor;
using QuilActors.Actors.Proving;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Machines;

/// <summary>A remote proof job: runs one VDF proof on another machine and reports to its owner like a local prover. The
/// owner may be in another actor system of this process.</summary>
sealed class RemoteProofJob : ReceiveActor
{
    readonly ActorSelection _servant;
    readonly StartVdf _start;

    /// <param name="machine">The worker's address.</param>
    /// <param name="start">The run.</param>
    /// <param name="owner">Receives progress and the result.</param>
    public RemoteProofJob(Address machine, StartVdf start, IActorRef owner)
    {
        _servant = Context.ActorSelection(new RootActorPath(machine) / "user" / ProofWorker.Name);
        _start = start;
        Receive<PauseVdf>(_ => Steer(ProofOrder.Pause));
        Receive<ResumeVdf>(_ => Steer(ProofOrder.Resume));
        Receive<CancelVdf>(_ =>
        {
            Steer(ProofOrder.Cancel);
            Context.Stop(Self);
        });
        Receive<ProofGoesOn>(told => owner.Tell(new VdfProgressed(told.RunId, new VdfProgress(
            told.Position, told.Total, told.PerSecond,
            told.PerSecond > 0 ? (double)(told.Total - told.Position) / told.PerSecond : 0),
            told.Stage, told.IsPaused)));
        Receive<ProofEnded>(ended =>
        {
            owner.Tell(ended.Proof.IsEmpty
                ? new VdfFailed(ended.RunId, $"{machine} could not compute the VDF proof")
                : new VdfDone(ended.RunId, ended.Proof), Self);
            Context.Stop(Self);
        });
    }

    protected override void PreStart()
        => _servant.Tell(new ProofWanted(_start.RunId, _start.Challenge, _start.Difficulty, _start.Profile.Name));

    void Steer(ProofOrder order) => _servant.Tell(new ProofSteered(_start.RunId, order));
}
