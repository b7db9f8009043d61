using Akka.Actor;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Comms;

namespace QuilActors.Gateways.Admin;

/// <summary>Asks the chat and identity actors, and maps their refusals to admin API errors.</summary>
static class CommsAnswers
{
    /// <exception cref="AdminException">It was refused.</exception>
    public static async Task<T> AskAsync<T>(IActorRef actor, object question)
    {
        var answer = await actor.Ask<object>(question, QuilActors.Actors.Deadlines.Shards);
        return answer is CommsRefused refused ? throw ErrorOf(refused) : (T)answer;
    }

    public static AdminException ErrorOf(CommsRefused refused)
    {
        var (status, code) = refused.Error switch
        {
            CommsError.BadHeader or CommsError.BadBody or CommsError.TooLarge or CommsError.UnknownSuite
                => (400, AdminErrors.BadRequest),
            CommsError.NotAllowed or CommsError.NotMember => (403, AdminErrors.Denied),
            CommsError.UnknownName => (404, AdminErrors.NotFound),
            CommsError.BadKey or CommsError.BadSignature or CommsError.StateCorrupt => (422, AdminErrors.Integrity),
            CommsError.NotReady or CommsError.PeerSilent or CommsError.RateLimited or CommsError.MixUnavailable
                or CommsError.MixAborted => (503, AdminErrors.Unavailable),
            _ => (409, AdminErrors.Conflict),
        };
        return new AdminException(status, code, $"{refused.Message} ({refused.Error})", refused.Hint);
    }
}
