using Akka.Actor;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Tests.Os;

public sealed class TableClientTests : VirtualTest
{
    static readonly Call Once = Call.Of("sqs", "SendMessage", []);
    static readonly Answer Lost = RequestExecutor.OutcomeUnknown, Busy = Answer.Unavailable("busy"), Ok = Answer.Of([]);

    Task<TableResult> _call = null!;

    [Fact]
    public void Only_an_idempotent_call_is_repeated()
    {
        Assert.Equal(new(TableOutcome.Unknown, Lost), Exchange(Once, Lost));
        Assert.Equal(TableOutcome.Unknown, Exchange(Once, TableActor.Stopped.Answer).Outcome);
        Assert.Equal(new(TableOutcome.Refused, Busy), Exchange(Once, Busy));
        Assert.Equal(new(TableOutcome.Succeeded, Ok), Exchange(Once.Idempotent(), Lost, Busy, Ok));
    }

    [Fact]
    public void A_later_refusal_does_not_hide_an_unknown_outcome()
    {
        var denied = new Refusal(Refusal.Denied, "no").Answer;
        Assert.Equal(new(TableOutcome.Unknown, Lost), Exchange(Once.Idempotent(), Lost, Busy, Busy, Busy, Busy));
        Assert.Equal(new(TableOutcome.Unknown, denied), Exchange(Once.Idempotent(), Lost, denied));
        Assert.Equal(new(TableOutcome.Refused, denied), Exchange(Once.Idempotent(), Busy, denied));
    }

    [Fact]
    public void A_call_that_is_too_large_is_not_sent()
        => Assert.Equal(Refusal.Invalid, Exchange(Once with { Input = new byte[Call.InputBytesMax + 1] }).Answer.Code);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_worker_waits_for_a_leader_twice(bool isWorker)
    {
        Do(() => _call = new TableClient(TestActor) { OutwaitsOutages = isWorker }.CallAsync(Once.Idempotent()));
        Submit();
        Run(RequestRouter.LeaderWaitMax);
        LastSender.Tell(new CallAnswered(Busy));
        Assert.Equal(isWorker, Awaiting(this).HasMessages);
    }

    [Fact]
    public void A_submitted_call_is_withdrawn_after_the_deadline_with_an_unknown_outcome()
    {
        Do(() => _call = new TableClient(TestActor).CallAsync(Once));
        Assert.Same(Submit(), Expect<WithdrawCall>(TableClient.Deadline).Made);
        Assert.Equal(TableOutcome.Unknown, Await(() => _call).Outcome);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_call_is_withdrawn_when_its_client_leaves_or_its_owner_stops(bool leaves)
    {
        using var client = new CancellationTokenSource();
        var owner = Background.OfNode(Sys);
        Do(() => owner.Run(() => new TableClient(TestActor).CallAsync(Once, client.Token)));
        var made = Submit();
        Do(leaves ? client.Cancel : owner.Stop);
        Assert.Same(made, Expect<WithdrawCall>().Made);
    }

    MakeCall Submit()
    {
        var made = Expect<MakeCall>();
        Assert.True(made.TrySubmit());
        return made;
    }

    /// <summary>Expects exactly one attempt for each answer.</summary>
    TableResult Exchange(Call call, params Answer[] answers)
    {
        Do(() => _call = new TableClient(TestActor).CallAsync(call));
        foreach (var answer in answers)
        {
            Submit();
            LastSender.Tell(new CallAnswered(answer));
        }
        ExpectQuiet(this, TableClient.Deadline);
        return Await(() => _call);
    }
}
