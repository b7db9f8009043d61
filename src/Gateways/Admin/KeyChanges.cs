using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Changes the key history on behalf of a route.</summary>
static class KeyChanges
{
    /// <exception cref="AdminException">A majority has not adopted the change.</exception>
    public static async Task ChangeKeysAsync(this AdminContext context, ChangeKeys change)
    {
        var (result, message) = await context.Actors.Keys.Ask<KeyOutcome>(
            change, ChangeKeys.WaitMax + context.AskTimeout);
        if (result == KeyResult.Done)
            return;
        var (cause, remedy) = ErrorText.Split(message);
        throw result == KeyResult.Refused
            ? new AdminException(409, AdminErrors.Conflict, cause, remedy ?? "")
            : new AdminException(503, AdminErrors.Unavailable, cause, remedy ?? "");
    }
}
