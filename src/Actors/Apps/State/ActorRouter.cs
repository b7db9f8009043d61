using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>The sender's side of a message: it finds the actor's home, and retries until the outcome is known.
/// Thread-safe.</summary>
sealed class ActorRouter(AppScope scope)
{
    const int NonceBytes = 12;

    /// <summary>The share of a guest's remaining time that a call may take. The rest is for handling the error.
    /// </summary>
    const double TimeShare = 0.9;

    /// <summary>Beyond the method's own time. A queue message stays hidden for longer than this.</summary>
    static readonly TimeSpan DeliveryMargin = TimeSpan.FromSeconds(20);

    /// <summary>Performs <c>actor.call</c> or <c>actor.send</c> for a guest that is not an actor.</summary>
    public async Task<ActorReply> CallAsync(HostCall call)
    {
        try
        {
            var request = new ActorRequest(ActorMessage.Of(call), new ActorCallId(
                Clock.Now(scope.System).UnixMilliseconds, Convert.ToHexStringLower(scope.RandomBytes(NonceBytes))));
            return await RetryAsync(request, call.TimeLeft * TimeShare, (attempt, number)
                => call.Op == ActorMessage.SendOp ? SendAsync(call.App, attempt) : AskAsync(call.App, attempt, number));
        }
        catch (Refusal refusal)
        {
            return ActorReply.Failed(refusal.Code, refusal.Message);
        }
    }

    /// <summary>Delivers a send or an alarm from the app's queue. A successful commit deletes the message.</summary>
    public async Task<IReadOnlyList<Settlement>> DeliverAsync(DeployedApp app, AppMessage queued)
    {
        try
        {
            var message = ActorMessage.OfQueueBody(queued.Body, queued.Hops);
            if (!ActorSetup.ClassesOf(app.Manifest).Contains(message.Actor.Class))
                return [message.OnFailure(queued, $"the app has no binding for the class {message.Actor.Class}")];
            var reply = await RetryAsync(new(message, Queued: queued.Ref), app.Manifest.Limits.Time + DeliveryMargin,
                (attempt, number) => AskAsync(app, attempt, number));
            return reply.Outcome switch
            {
                ActorOutcome.Done => [],
                ActorOutcome.Failed => [message.OnFailure(queued, $"{message}: {reply.Code}: {reply.Message}")],
                _ => [Settlement.Postponed(queued)],
            };
        }
        catch (Refusal malformed)
        {
            return [Settlement.Failed(queued, $"it is not a message to an actor: {malformed.Message}")];
        }
    }

    async Task<ActorReply> RetryAsync(
        ActorRequest request, TimeSpan time, Func<ActorRequest, int, Task<ActorReply>> attempt)
    {
        var retries = new ActorRetries(Clock.Steady(scope.System), time);
        for (var number = 1; ; number++)
        {
            var reply = await attempt(retries.Next(request, Clock.Steady(scope.System)), number);
            if (retries.OnReply(reply, Clock.Steady(scope.System)) is { } last)
                return last;
            await scope.System.Delay(retries.Pause);
        }
    }

    async Task<ActorReply> AskAsync(DeployedApp app, ActorRequest request, int attempt)
    {
        var actor = request.Message.Actor;
        var response = await scope.Peers.AskAsync(
            MemberFor(app, actor, attempt), app, actor.Class, ActorCalls.Encode(request), request.TimeLeft);
        return (response is null ? null : ActorCalls.Decode<ActorReply>(response.Payload.Span))
            ?? ActorReply.InDoubt($"the member that runs {actor} did not respond");
    }

    /// <summary>A home can be in reach and yet unable to work, so every second retry goes to the next of the
    /// members that would replace it. Any member may run any actor.</summary>
    Bytes32 MemberFor(DeployedApp app, ActorKey actor, int attempt)
    {
        var members = scope.Peers.InReach.ToList();
        for (var skipped = attempt % 2 == 0 ? 0 : attempt / 2 % members.Count; skipped > 0; skipped--)
            members.Remove(actor.HomeAmong(members, app.Name));
        return actor.HomeAmong(members, app.Name);
    }

    async Task<ActorReply> SendAsync(DeployedApp app, ActorRequest request)
    {
        var (commit, result) = await ActorTable.CommitAsync(scope, app, new ActorCommit(ActorReply.Done)
        {
            CallId = request.CallId,
            IsInDoubt = request.IsInDoubt,
            Messages = [request.Message],
        });
        return result.Instead ?? commit.Reply;
    }
}
