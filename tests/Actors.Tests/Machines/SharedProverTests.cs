using Akka.Actor;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Tests.Proving;

namespace QuilActors.Actors.Tests.Machines;

public sealed class SharedProverTests : ProvingTest
{
    const uint Short = 1000;

    static readonly Props Own = VdfProverActor.Props(Arithmetics);

    [Fact]
    public void Another_machine_makes_the_proof_and_the_own_processor_stays_idle()
    {
        var servant = Sys.ActorOf(NodeProps.Of(() => new ProofWorker(Own)), ProofWorker.Name);
        var prover = ChildOf(SharedProver.Props(Own, (start, owner) => Sys.ActorOf(
            NodeProps.Of(() => new RemoteProofJob(((ExtendedActorSystem)Sys).Provider.DefaultAddress, start, owner)))));
        foreach (var run in (ulong[])[1, 2])
        {
            prover.Tell(new StartVdf(run, Challenge, Short, Profile));
            Assert.Equal(run, Outcome<VdfDone>().RunId);
        }
        Assert.NotNull(servant);
        Tell(prover, new GetVdfProgress());
        Expect<VdfIdle>();
    }

    [Fact]
    public void A_servant_goes_on_after_a_run_that_was_cancelled_or_refused()
    {
        var servant = Sys.ActorOf(NodeProps.Of(() => new ProofWorker(Own)));
        // Only the sender of a run can cancel it.
        TellAtOnce(servant, new ProofWanted(1, Challenge, 1_000_000, Profile.Name),
            new ProofSteered(1, ProofOrder.Cancel), new ProofWanted(2, Challenge, Short, "none"));
        Assert.Equal((2UL, true), Ended());
        foreach (var run in (ulong[])[3, 4])
        {
            Tell(servant, new ProofWanted(run, Challenge, Short, Profile.Name));
            Assert.Equal((run, false), Ended());
        }

        (ulong, bool) Ended() => Outcome<ProofEnded>() is var ended ? (ended.RunId, ended.Proof.IsEmpty) : default;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Whoever_is_silent_or_missing_is_not_waited_for(bool isSilent)
    {
        var silent = Sys.ActorOf(NodeProps.Of(() => new Deaf()));
        var prover = ChildOf(SharedProver.Props(Own, (_, _) => isSilent ? silent : null));
        prover.Tell(new StartVdf(1, Challenge, Short, Profile));
        Assert.Equal(1UL, Outcome<VdfDone>().RunId);
    }

    [Fact]
    public void A_machine_that_fails_is_replaced_and_a_cancelled_run_is_over()
    {
        var prover = ChildOf(SharedProver.Props(Own, (start, owner) =>
        {
            owner.Tell(new VdfFailed(start.RunId, "its memory is faulty"), ActorRefs.NoSender);
            return null;
        }));
        prover.Tell(new StartVdf(1, Challenge, Short, Profile));
        Assert.Equal(1UL, Outcome<VdfDone>().RunId);
        TellAtOnce(prover, new StartVdf(2, Challenge, 1_000_000, Profile), new CancelVdf(2));
        Assert.Equal(2UL, Outcome<VdfCancelled>().RunId);
    }

    T Outcome<T>()
    {
        object next;
        while ((next = Expect<object>()) is VdfProgressed or ProofGoesOn)
        {
            // It goes on.
        }
        return Assert.IsType<T>(next);
    }

    sealed class Deaf : ReceiveActor
    {
        public Deaf() => ReceiveAny(static _ => { });
    }
}
