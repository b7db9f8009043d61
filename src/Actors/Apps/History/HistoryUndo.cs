using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Makes sure that an import or a restore can be undone.</summary>
sealed class HistoryUndo(DatabaseStore store, string app)
{
    /// <summary>Whether the present state could be restored after it was replaced.</summary>
    /// <exception cref="Refusal">It cannot yet, but a primary has it, and will store it again.</exception>
    public async Task<bool> IsPossibleAsync()
    {
        try
        {
            await DatabaseRestore.VerifyAsync(store, app, SharedCheck.Existence);
            return true;
        }
        catch (Refusal neverStarted) when (neverStarted.Code == DatabaseRows.NoSuchDatabase)
        {
            return true;
        }
        catch (DatabaseException damage) when (damage.Fault == DatabaseFault.Damaged)
        {
            var found = await store.AskAsync(AppCalls.Get(app));
            if (found.Code == AppRows.NoSuchApp
                || AppCalls.ReadApp(found).Plan?.Primary()?.State != InstanceState.Ready)
                return false;
            throw new Refusal(AppCalls.Conflict, $"nothing was changed: {DatabaseException.DamageWarning}, and then "
                + $"try again; to give up that copy, run `quil app disable {app}` first");
        }
    }

    /// <summary>Returns to a replaced state without storing an object or a temporary copy.</summary>
    /// <returns>Null if the table refuses the link, as it does for any other state.</returns>
    public async Task<DatabaseReplaced?> TryLinkAsync(long sequence, UpgradeMark? undoes = null)
    {
        var plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, new(sequence)));
        var source = await DatabaseRestore.VerifyAsync(store, plan, new(sequence));
        await SharedObjects.VerifyAsync(store, plan, plan.HasDamage ? SharedCheck.Content : SharedCheck.Existence);
        var import = await store.CallToolAsync<DatabaseDeletion>(DatabaseToolCalls.BeginImport(app));
        try
        {
            return await store.CallToolAsync<DatabaseReplaced>(DatabaseToolCalls.Link(app, import, source, undoes));
        }
        catch (Refusal refusal) when (refusal.Code != Refusal.Unavailable)
        {
            await store.AskAsync(DatabaseToolCalls.Abandon(import));
            return null;
        }
    }
}
