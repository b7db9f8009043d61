using Akka.Actor;
using QuilActors.Actors.Proving;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Machines;

/// <summary>The verification worker: verifies VDF proofs for the leading machine.</summary>
sealed class VerificationWorker : ReceiveActor
{
    /// <summary>The actor name on every machine.</summary>
    public const string Name = "verifier";

    /// <summary>Longer than any caller waits. The pool bounds the queue.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    readonly IActorRef _pool;

    /// <param name="pool">Creates the verifiers, which use the protocol of <see cref="VdfVerifierPool"/>.</param>
    public VerificationWorker(Props pool)
    {
        _pool = Context.ActorOf(pool, "pool");
        Receive<CheckWanted>(OnWanted);
    }

    void OnWanted(CheckWanted wanted)
    {
        if (!VdfProfile.TryFind(wanted.Profile, out var profile))
        {
            Sender.Tell(new CheckEnded(IsValid: false));
            return;
        }
        var request = new VerifyVdf(
            wanted.Challenge, wanted.Difficulty, wanted.Proof, profile, Deadline: Clock.Now(Context.System) + Patience);
        Background.Pipe(() => _pool.Ask<VdfVerified>(request, Patience), Sender,
            success: static verified => new CheckEnded(verified.Verdict.IsValid),
            failure: static _ => new CheckEnded(IsValid: false));
    }
}
