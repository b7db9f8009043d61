using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>To a <see cref="StatefulActor"/>, one at a time. Answer: <see cref="MethodFinished"/>.</summary>
[Secret]
sealed record RunMethod(DeployedApp App, ActorRequest Request, Instant Deadline) : IDeadLetterSuppression;

/// <param name="State">The newest state that is known.</param>
[Secret]
sealed record MethodFinished(ActorReply Reply, ActorState? State) : IDeadLetterSuppression;

/// <summary>/user/os/apps/APP/CLASS/ID: runs the methods of one actor of an app, and caches its state. The cache may
/// be stale, since every reply is preceded by a commit that checks the version.</summary>
sealed class StatefulActor : ReceiveActor, IInspectable
{
    /// <summary>Conflicts recur only while the members disagree on the home.</summary>
    const int RunsMax = 8;

    readonly AppScope _scope;
    ActorState? _state;
    string? _running;
    long _handled;

    StatefulActor(AppScope scope)
    {
        _scope = scope;
        Receive<RunMethod>(run =>
        {
            _running = run.Request.Message.Method;
            Background.Pipe(() => HandleAsync(run, _state), Self);
        });
        Receive<MethodFinished>(finished =>
        {
            (_state, _running, _handled) = (finished.State, null, _handled + 1);
            Context.Parent.Tell(finished);
        });
        Receive<Status.Failure>(Fail);
    }

    public static Props Props(AppScope scope) => NodeProps.Of(() => new StatefulActor(scope));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["version"] = _state?.Version,
        ["keys"] = _state?.Values.Count,
        ["running"] = _running,
        ["handled"] = _handled,
    };

    static void Fail(Status.Failure failure)
        => throw new InvalidOperationException("a message could not be handled", failure.Cause);

    async Task<MethodFinished> HandleAsync(RunMethod run, ActorState? state)
    {
        var message = run.Request.Message;
        if (state is null)
        {
            var loaded = await _scope.AskTableAsync(ActorCalls.Load(run.App, message.Actor));
            if (loaded.IsRefusal)
                return new(ActorReply.Of(loaded), null);
            state = ActorCalls.Read<ActorState>(loaded);
        }
        for (var runs = 0; runs < RunsMax && Clock.Steady(_scope.System) < run.Deadline; runs++)
        {
            var transaction = new ActorTransaction(state, run.Request);
            var call = transaction.IsObsolete ? null : await InvokeAsync(run, transaction);
            // Another call may have brought the runner down. A second loss is attributed to this one.
            if (call?.Outcome == CallOutcome.RunnerLost && runs == 0)
                continue;
            var reply = call is null ? ActorReply.Done : ActorReply.Of(call.Result);
            if (!reply.IsFinal)
                return new(reply, state);
            var (commit, result) = await ActorTable.CommitAsync(_scope, run.App, transaction.ToCommit(reply));
            if (call is { IsOk: true } && WhyDiscarded(commit, result) is { } reason)
                _scope.Calls.Log(run.App, $"{message} had no effect: {reason}", call.CallId);
            if (result.Conflict is null)
                return new(result.Instead ?? commit.Reply, transaction.StateAt(result.Version ?? state.Version));
            state = result.Conflict;
        }
        return new(ActorReply.Retry($"the actor {message.Actor} is busy"), state);
    }

    Task<AppCallResult> InvokeAsync(RunMethod run, ActorTransaction transaction)
        => _scope.Calls.InvokeAsync(new InvokeApp(run.App, run.Request.Message.ToEvent())
        {
            Label = $"{run.Request.Message}",
            Pool = SlotPool.Actors,
            Hops = run.Request.Message.Hops,
            Limits = ActorLimits.OfMethod(run.App.Manifest.Limits),
            IsFresh = true,
            Interceptor = (call, _) => Task.FromResult(transaction.OnHostCall(call)),
        });

    static string? WhyDiscarded(ActorCommit commit, ActorCommitResult result) => result switch
    {
        { Conflict: not null } => "the state had changed, so the method runs again",
        { Instead.Outcome: ActorOutcome.Done } => "it was a duplicate",
        _ => (result.Instead ?? commit.Reply) is { Outcome: ActorOutcome.Failed } failure
            ? $"{failure.Code}: {failure.Message}" : null,
    };
}
