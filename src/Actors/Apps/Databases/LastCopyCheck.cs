using Akka.Event;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>While a node stops that gives up its plain copies of volumes, this reads their histories, and keeps all of
/// a copy if its history is damaged.</summary>
static class LastCopyCheck
{
    /// <summary>A whole network that stops soon has no majority, so the check cannot always end.</summary>
    static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>Call it before the sessions end.</summary>
    public static async Task RunAsync(InstanceScope scope)
    {
        if (scope.Ports.Databases is not { DeletesVolumesAtStop: true } ports)
            return;
        var checks =
            from app in scope.Ports.Directory.All().OrderBy(static one => one.Name, StringComparer.Ordinal)
            let open = ports.Sessions.GetValueOrDefault(app.Name)?.Volume
            let files = ports.Volumes is { IsValueCreated: true } created ? created.Value : null
            where open is not null || files?.HasPlainCopy(app.Serial) == true
            select Background.OfNode(scope.System).RunAsync(() => KeepAsync(
                scope, app.Name, open is null ? () => files!.KeepCopy(app.Serial) : () => open.KeepCopy(true)));
        await Task.WhenAny(Task.WhenAll(checks), scope.System.Delay(Limit));
    }

    /// <returns>Whether the copy is kept.</returns>
    static async Task<bool> KeepAsync(InstanceScope scope, string app, Action keep)
    {
        try
        {
            var store = new DatabaseStore(scope.Os, scope.Ports.Objects, Background.Stopping);
            if (!(await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, new()))).HasDamage)
            {
                await DatabaseRestore.VerifyAsync(store, app);
                return false;
            }
        }
        catch (DatabaseException damage) when (damage.Fault == DatabaseFault.Damaged)
        {
            scope.System.Log.Warning("app {0}: all of its volume's copy is kept, since its history is unreadable", app);
        }
        catch (Refusal)
        {
            return false;
        }
        keep();
        return true;
    }
}
