using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Proving;

/// <summary>One thread of the verifier pool, which derives discriminants and verifies proofs. A derivation runs in
/// steps, so a verification waits for one step at most.</summary>
sealed class VdfVerifierWorker : ReceiveActor
{
    /// <summary>Primality tests between two checks of the mailbox and the deadline: about 10 ms at 2048 bits.</summary>
    const int TestsPerLook = 4;

    readonly VdfArithmetic _arithmetic;

    VdfVerifierWorker(VdfArithmetics arithmetics)
    {
        _arithmetic = arithmetics.Create();
        Receive<Derive>(OnDerive);
        Receive<Step>(OnStep);
        Receive<Check>(OnCheck);
    }

    public static Props Props(VdfArithmetics arithmetics)
        => NodeProps.Of(() => new VdfVerifierWorker(arithmetics))
            .WithDispatcher(NodeSystem.PinnedDispatcher);

    protected override void PostStop() => _arithmetic.Dispose();

    void OnDerive(Derive work) => Self.Forward(new Step(work, new(work.Profile, work.Challenge.Span)));

    void OnStep(Step step)
    {
        var isFound = step.Derivation.Advance(TestsPerLook);
        if (!isFound && !(step.Work.Deadline is { } deadline && Clock.Now(Context.System) > deadline))
        {
            Self.Forward(step);
            return;
        }
        Sender.Tell(new Derived(step.Work, isFound ? step.Derivation.Result : null));
        step.Derivation.Dispose();
    }

    void OnCheck(Check work)
    {
        var begun = Context.System.Scheduler.HighResMonotonicClock;
        var verifier = new WesolowskiVerifier(work.Discriminant.Profile, _arithmetic, new(1));
        var verdict = verifier.Verify(
            work.Discriminant, work.Item.Request.Difficulty, work.Item.Request.Proof.Span);
        Sender.Tell(new Checked(work, verdict, Context.System.Scheduler.HighResMonotonicClock - begun));
    }

    /// <param name="Profile">Of the challenge.</param>
    /// <param name="Challenge">Whose discriminant is wanted.</param>
    /// <param name="Deadline">The latest deadline of the waiting requests; null if one of them has none.</param>
    internal sealed record Derive(VdfProfile Profile, ReadOnlyMemory<byte> Challenge, Instant? Deadline);

    /// <summary>The end of a derivation. The result is null if the deadline passed.</summary>
    internal sealed record Derived(Derive Work, ChallengeDiscriminant? Result);

    sealed record Step(Derive Work, DiscriminantDerivation Derivation);

    internal sealed record Check(VerifyItem Item, ChallengeDiscriminant Discriminant);

    internal sealed record Checked(Check Work, VdfVerdict Verdict, TimeSpan Time);
}

/// <summary>A request in the pool and who gets the verdict.</summary>
sealed record VerifyItem(VerifyVdf Request, IActorRef ReplyTo);
