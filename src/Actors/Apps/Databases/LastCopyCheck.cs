using Akka.Event;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>While a node stops that deletes its copies of volumes, this reads the logs of those that it is the primary
/// of, and keeps a copy if its log is damaged.</summary>
static class LastCopyCheck
{
    /// <summary>A whole network that stops soon has no majority, so the check cannot always end.</summary>
    static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>Call it before the sessions end.</summary>
    public static async Task RunAsync(AppScope scope)
    {
        if (scope.Ports.Databases is not { DeletesVolumesAtStop: true } ports)
            return;
        var checks = ports.Sessions.Where(static one => one.Value.Volume is not null)
            .OrderBy(static one => one.Key, StringComparer.Ordinal)
            .Select(one => Background.OfNode(scope.System).RunAsync(() => KeepAsync(scope, one.Key, one.Value)));
        await Task.WhenAny(Task.WhenAll(checks), scope.System.Delay(Limit));
    }

    /// <returns>Whether the copy is kept.</returns>
    static async Task<bool> KeepAsync(AppScope scope, string app, IDatabaseSession session)
    {
        try
        {
            await DatabaseRestore.VerifyAsync(new(scope.Os, scope.Ports.Objects, Background.Stopping), app);
            return false;
        }
        catch (DatabaseException damage) when (damage.Fault == DatabaseFault.Damaged)
        {
            session.Volume!.KeepCopy(isLastCopy: true);
            scope.System.Log.Warning("app {0}: its volume stays in plain text, since its history is unreadable", app);
            return true;
        }
        catch (Refusal)
        {
            return false;
        }
    }
}
