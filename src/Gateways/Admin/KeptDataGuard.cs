using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Refuses a deploy that would give an app the data of a removed app of the same name, unless the request has
/// <see cref="AppRoutes.AdoptData"/>.</summary>
static class KeptDataGuard
{
    public static async Task CheckAsync(AdminContext context, HttpContext http, AppManifest next)
    {
        // A preview cannot take a name that has data, and may begin with a copy.
        var build = AdminCaller.Of(http).Build;
        if (next.Process is { IsStateful: false } || http.Flag(AppRoutes.AdoptData) || build is { IsPreview: true })
            return;
        var found = await context.Services!.AskAsync(AppCalls.Get(next.Name), http.RequestAborted);
        var live = found.Code == AppRows.NoSuchApp ? null : AppCalls.ReadApp(found);
        if (live is { Manifest.Process.IsStateful: true })
            return;
        var answer = await context.Services.AskAsync(DatabaseToolCalls.Describe(next.Name), http.RequestAborted);
        if (answer.Code == DatabaseRows.NoSuchDatabase)
            return;
        // Ids and serials come from one counter, so data with a higher id is the app's own.
        var data = DatabaseToolCalls.Read<DatabaseSummary>(answer).Database;
        if (data.Id > live?.Serial || (next.Process is null && data.Actors is null))
            return;
        var kind = next.Process is null || data.HasOnlyActors() ? "the state of its actors"
            : data.Head.Image.IsVolume ? "a volume" : "a database";
        var deletion = $"`quil app rm {next.Name} --with-data` deletes it{(live is null ? "" : " and this app")}";
        throw new AdminException(409, AdminErrors.Conflict,
            $"a removed app has left {kind} under the name '{next.Name}', and this version would serve it",
            $"to use that data, repeat this with {FlagAdvice.Of(build).Flag(BuildFlags.AdoptData)}; {deletion}");
    }
}
