using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Proving;

/// <summary>The spare thread of the verifier pool. It verifies whole proofs in order, with the processor time that
/// pulses and frames leave. Their challenges may be forged, so it keeps no discriminant.</summary>
sealed class SpareVerifier : ReceiveActor
{
    readonly VdfArithmetic _arithmetic;

    SpareVerifier(VdfArithmetics arithmetics, Action<Action> lowered)
    {
        _arithmetic = arithmetics.Create();
        Receive<VerifyVdf>(request =>
        {
            var verifier = new WesolowskiVerifier(request.Profile, _arithmetic, new(1));
            var verdict = VdfVerdict.NotChecked(VdfReject.Cancelled);
            lowered(() => verdict = verifier.Verify(request.Challenge.Span, request.Difficulty, request.Proof.Span));
            Sender.Tell(new Checked(verdict));
        });
    }

    public static Props Props(VdfArithmetics arithmetics, Action<Action> lowered)
        => NodeProps.Of(() => new SpareVerifier(arithmetics, lowered)).WithDispatcher(NodeSystem.PinnedDispatcher);

    protected override void PostStop() => _arithmetic.Dispose();

    internal sealed record Checked(VdfVerdict Verdict);
}
