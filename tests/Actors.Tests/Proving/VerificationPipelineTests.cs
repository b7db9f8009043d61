using Akka.Actor;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Tests.Proving;

public sealed class VerificationPipelineTests : ProvingTest
{
    static VerifyVdf Check(byte number) => new(new[] { number }, 100, new byte[] { 1, number }, Profile);

    /// <summary>The checks of this test are too short to be proofs.</summary>
    static VdfVerified Invalid(VerifyVdf request) => new(request, WesolowskiVerifier.CheckShape(
        request.Profile, request.Challenge.Span, request.Difficulty, request.Proof.Span));

    /// <summary>The verifiers are this test: what they are told is in its inbox.</summary>
    (VerificationPipeline Early, IActorRef Inbox) Begin()
    {
        var inbox = ChildOf(NodeProps.Of(() => new Relay()));
        return (new VerificationPipeline(inbox), inbox);
    }

    [Fact]
    public void A_check_begins_once_and_its_verdict_waits_for_its_turn()
    {
        var (early, self) = Begin();
        early.Begin(Check(1));
        early.Begin(Check(1));
        early.Begin(Check(2));
        var first = Expect<VerifyVdf>();
        Assert.Equal((1, 2), (first.Challenge.Span[0], Expect<VerifyVdf>().Challenge.Span[0]));
        var verdict = Invalid(first);
        early.OnVerified(verdict);
        Assert.Same(first, early.Take(Check(1), self));
        Assert.Same(verdict, Expect<VdfVerified>());
        Assert.NotSame(first, early.Take(Check(1), self));
        Assert.Equal(1, Expect<VerifyVdf>().Challenge.Span[0]);
    }

    [Fact]
    public void A_check_that_was_refused_as_busy_begins_anew_at_its_turn()
    {
        var (early, self) = Begin();
        early.Begin(Check(1));
        var first = Expect<VerifyVdf>();
        early.OnVerified(new VdfVerified(first, VdfVerdict.NotChecked(VdfReject.Busy)));
        Assert.NotSame(first, early.Take(Check(1), self));
        Assert.Equal(1, Expect<VerifyVdf>().Challenge.Span[0]);
    }

    [Fact]
    public void No_more_than_the_limit_run_and_only_done_ones_make_room()
    {
        var (early, _) = Begin();
        for (byte i = 0; i <= VerificationPipeline.Max; i++)
            early.Begin(Check(i));
        var begun = Enumerable.Range(0, VerificationPipeline.Max).Select(_ => Expect<VerifyVdf>()).ToArray();
        Assert.False(early.HasRoom);
        early.OnVerified(Invalid(begun[3]));
        early.Begin(Check(200));
        Assert.Equal(200, Expect<VerifyVdf>().Challenge.Span[0]);
        Assert.False(early.HasRoom);
    }

    /// <summary>Tells its parent, whose inbox the test reads, what it is told.</summary>
    sealed class Relay : ReceiveActor
    {
        public Relay() => ReceiveAny(Context.Parent.Tell);
    }
}
