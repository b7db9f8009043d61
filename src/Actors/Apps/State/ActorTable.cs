using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Sends commits to the service table.</summary>
static class ActorTable
{
    /// <summary>If the table refuses the effects, for example a send to a deleted queue, that failure is committed
    /// instead, so that no other attempt can succeed later.</summary>
    /// <returns>The commit that was sent last, and its result.</returns>
    public static async Task<(ActorCommit Commit, ActorCommitResult Result)> CommitAsync(
        AppScope scope, DeployedApp app, ActorCommit commit)
    {
        var call = ActorCalls.Commit(app, commit);
        var answer = call.Input.Length <= Call.InputBytesMax ? await scope.AskTableAsync(call)
            : new Refusal(Refusal.OverLimit, "the method's writes and sends are too large for one commit").Answer;
        if (!answer.IsRefusal)
            return (commit, ActorCalls.Read<ActorCommitResult>(answer));
        var reply = ActorReply.Of(answer);
        if (reply.IsFinal && commit.HasEffects)
            return await CommitAsync(scope, app, commit.AsFailure(reply));
        return (commit, new(Instead: commit.HasEffects ? ActorReply.InDoubt(answer.Message) : reply));
    }
}
