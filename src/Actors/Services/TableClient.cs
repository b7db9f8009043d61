using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Services;

enum TableOutcome
{
    Succeeded,

    /// <summary>The call had no effect, and never will.</summary>
    Refused,

    /// <summary>The call may have taken effect, or may still do so.</summary>
    Unknown,
}

[Secret]
readonly record struct TableResult(TableOutcome Outcome, Answer Answer);

/// <summary>The client for the service table. It enforces the size limit and the deadline, withdraws a call that nobody
/// waits for, and repeats an idempotent one. Failures are results, not exceptions. Thread-safe.</summary>
/// <param name="table">The table's actor or one of its ancestors, such as /user/os.</param>
sealed class TableClient(IActorRef table)
{
    public const int AttemptsMax = 5;

    /// <summary>For one attempt. The table's own timeouts, which name the cause, come first.</summary>
    public static readonly TimeSpan Deadline = RequestRouter.AnswerWaitMax + RequestRouter.LeaderWaitMax;

    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Also repeats a call that has waited in vain for a leader. It suits workers, for which no user waits.
    /// </summary>
    public bool OutwaitsOutages { get; init; }

    /// <summary>For callers that treat an unknown outcome like any other <see cref="Refusal.Unavailable"/>.</summary>
    public async Task<Answer> AskAsync(Call call, CancellationToken cancel = default)
        => (await CallAsync(call, cancel)).Answer;

    /// <param name="cancel">Withdraws the call, as does a stop of the calling task's owner.</param>
    public async Task<TableResult> CallAsync(Call call, CancellationToken cancel = default)
    {
        if (call.Input.Length > Call.InputBytesMax)
            return new(TableOutcome.Refused, Input.Wrong("the request", $"at most {Call.InputBytesMax} bytes").Answer);
        if (!call.IsIdempotent || Asking.SystemOf(table) is not { } system)
            return await AttemptAsync(call, cancel);
        var started = system.Scheduler.MonotonicClock;
        TableResult? unknown = null;
        for (var attempt = 1; ; attempt++)
        {
            var result = await AttemptAsync(call, cancel);
            if (result.Outcome == TableOutcome.Succeeded)
                return result;
            // A refusal does not show that an earlier attempt had no effect.
            if (result.Answer.Code != Refusal.Unavailable)
                return unknown is null ? result : result with { Outcome = TableOutcome.Unknown };
            var isUnknown = result.Outcome == TableOutcome.Unknown;
            unknown = isUnknown ? result : unknown;
            var isLate = system.Scheduler.MonotonicClock - started
                >= (isUnknown ? Deadline : RequestRouter.LeaderWaitMax);
            if (attempt == AttemptsMax || cancel.IsCancellationRequested || (isLate && !OutwaitsOutages))
                return unknown ?? result;
            await system.Delay(attempt * Pause);
        }
    }

    /// <summary>A linearizable read of this node's replica. It does not start a table that was never used.</summary>
    public async Task<TableSeen> ReadAsync()
    {
        try
        {
            return await table.Ask<TableSeen>(new ReadTable(), Deadline);
        }
        catch (AskTimeoutException)
        {
            return new TableSeen(null, "the service table did not answer in time");
        }
    }

    async Task<TableResult> AttemptAsync(Call call, CancellationToken cancel)
    {
        if (cancel.IsCancellationRequested)
            return new(TableOutcome.Refused, TableActor.Withdrawn.Answer);
        var made = new MakeCall(call);
        var answered = table.Ask<CallAnswered>(made, Deadline);
        var withdrawal = cancel.Register(() => TryWithdraw(made));
        try
        {
            var answer = (await answered).Answer;
            var isUnknown = answer.Code == Refusal.Unavailable && made.IsSubmitted && (cancel.IsCancellationRequested
                || RequestExecutor.IsOutcomeUnknown(answer) || answer == TableActor.Stopped.Answer);
            return new(
                isUnknown ? TableOutcome.Unknown : answer.IsRefusal ? TableOutcome.Refused : TableOutcome.Succeeded,
                answer);
        }
        catch (AskTimeoutException)
        {
            return TryWithdraw(made)
                ? new(TableOutcome.Refused, Answer.Unavailable("the node is busy; nothing was changed, so try again"))
                : new(TableOutcome.Unknown,
                    Answer.Unavailable("the node is busy; the request may or may not have been carried out"));
        }
        catch (OperationCanceledException)
        {
            TryWithdraw(made);
            throw;
        }
        finally
        {
            withdrawal.Unregister();
        }
    }

    /// <returns>Whether the call is certain to have no effect.</returns>
    bool TryWithdraw(MakeCall made)
    {
        if (made.TryWithdraw())
            return true;
        table.Tell(new WithdrawCall(made), ActorRefs.NoSender);
        return false;
    }
}
