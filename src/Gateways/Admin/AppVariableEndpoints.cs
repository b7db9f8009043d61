using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>The handlers of <see cref="AppVariableRoutes"/>.</summary>
sealed class AppVariableEndpoints(AdminContext context) : ICommandPalette
{
    public const int CountMax = 1_000;

    public string Name => "app-variable";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppVariableRoutes.List.Handle(context, (http, _) => ListAsync(http)),
        new AppChangeReplies(context).Handle(AppVariableRoutes.Change, ChangeAsync),
        AppVariableRoutes.Reveal.Handle(context, async (http, _) => VariableCalls.Read<RevealedValue>(await AskAsync(
            http, VariableCalls.Reveal(AppRequests.Name(http), http.PathValue(AppVariableRoutes.Variable))))),
    ];

    /// <summary>Puts a caller's secrets into the list. Those of a deploy token reach only the running app, since they
    /// could otherwise steer an administrator's build.</summary>
    /// <param name="secrets">A null value removes one.</param>
    /// <returns>Null if the caller must change only the app's secrets.</returns>
    public async Task<AppUpdate?> TrySetSecretsAsync(
        HttpContext http, AppPlatform apps, IReadOnlyDictionary<string, string?> secrets)
    {
        if (AdminCaller.Of(http).Token is not (null or { Scope: AdminToken.All } or { IsManager: true }))
            return null;
        var change = new VariableChange
        {
            Set = secrets.Where(static one => one.Value is not null)
                .ToDictionary(static one => one.Key, static one => new VariableSetting(one.Value)),
            Remove = [.. secrets.Where(static one => one.Value is null).Select(static one => one.Key)],
        };
        return await ApplyAsync(http, apps, change, sparesBuildOnly: true);
    }

    async Task<VariablesView> ListAsync(HttpContext http)
    {
        var list = VariableCalls.Read<VariablesView>(
            await AskAsync(http, VariableCalls.Describe(AppRequests.Name(http))));
        return AdminCaller.Of(http).Token?.Scope != AdminToken.ReadOnly ? list
            : list with { Items = [.. list.Items.Select(static one => one with { Value = null })] };
    }

    async Task<AppUpdate> ChangeAsync(HttpContext http, AppPlatform apps)
    {
        var change = await AppBuildEndpoints.ReadPrivateAsync(AppVariableRoutes.Change, http);
        string[] names = [.. change.Set?.Keys ?? [], .. change.Remove ?? []];
        if (names.Length is 0 or > CountMax)
            throw AdminException.BadRequest($"set and remove must name 1 to {CountMax} variables together");
        var secrets = (change.Set?.AsEnumerable() ?? []).Where(static one => one.Value?.Value is not null)
            .ToDictionary(static one => one.Key, static one => one.Value.Value);
        foreach (var name in change.Remove?.OfType<string>() ?? [])
            secrets[name] = null;
        // A leader of the previous level would store them as secrets.
        if (change.Set?.Values.Any(static one => one?.IsPlain == true) == true)
            await context.Services!.RequireLevelAsync(ChainLevel.Defaults, "a plain variable", http.RequestAborted);
        if (!change.IsDeferred && secrets.Count > 0)
            await new FileGuard(context, http).CheckRestartAsync(secrets);
        var update = await ApplyAsync(http, apps, change, sparesBuildOnly: false);
        // A refused name may be a value that was typed into the wrong place.
        AuditedRequest.Of(http).Note($"variables={string.Join(',', names)}");
        return update;
    }

    async Task<AppUpdate> ApplyAsync(HttpContext http, AppPlatform apps, VariableChange change, bool sparesBuildOnly)
    {
        var name = AppRequests.Name(http);
        if (!change.IsDeferred)
            await apps.Deployer.CheckChangeAsync(name, change, http.RequestAborted);
        return AppCalls.ReadUpdate(await AskAsync(http, AdminCaller.Of(http).Token?.App is null
            ? VariableCalls.Change(name, change, sparesBuildOnly) : VariableCalls.ChangeByToken(name, change)));
    }

    Task<Answer> AskAsync(HttpContext http, Call call) => context.Services!.AskAsync(call, http.RequestAborted);
}
