using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Settings;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that show and change the servers' shared settings.</summary>
sealed class ServerSettingsEndpoints(AdminContext context)
{
    public IReadOnlyList<AdminHandler> Handlers
        => [ServerRoutes.GetSettings.Handle(GetAsync), ServerRoutes.ChangeSettings.Handle(ChangeAsync)];

    static AdminException NoServer => new(409, AdminErrors.Conflict,
        "only servers share settings, and `quil server` has not set up this node",
        "use its settings files; `quil node config show` lists the values");

    async Task<SharedSettingsView> GetAsync(HttpContext http) => context.ChangeSettings is null ? throw NoServer
        : await ViewAsync(await new ServerSurvey(context).RunAsync(), http);

    /// <summary>The table is read last, so a server that has left for its restart is named as restarting.</summary>
    async Task<SharedSettingsView> ViewAsync(ServerView[] servers, HttpContext http)
    {
        var state = SettingsCalls.Read(await context.Services!.AskAsync(SettingsCalls.Get(), http.RequestAborted));
        var values = (state.Settings?.Values.Where(static one => one.Value.Text is not null) ?? [])
            .OrderBy(static one => one.Key, StringComparer.Ordinal)
            .ToDictionary(static one => one.Key, static one => one.Value.Text!);
        return new(IsShared: true, state.Settings?.Revision ?? 0, values, state.Restart?.Name, servers);
    }

    async Task<SharedSettingsView> ChangeAsync(HttpContext http)
    {
        var change = context.ChangeSettings ?? throw NoServer;
        if (await ServerRoutes.ChangeSettings.ReadAsync(http) is not { Sets: { } sets }
            || sets.Any(string.IsNullOrEmpty))
            throw AdminException.BadRequest("""the body must be like {"sets":["quil.apps.calls=32"]}""");
        // Afterwards, this node may be stopping for its restart.
        var servers = await new ServerSurvey(context).RunAsync();
        try
        {
            await change(sets, http.RequestAborted);
        }
        catch (Refusal refusal) when (refusal.Code is not (Refusal.Unavailable or Refusal.Failed))
        {
            var (cause, remedy) = ErrorText.Split(refusal.Message);
            throw new AdminException(400, AdminErrors.BadRequest, cause, remedy ?? "");
        }
        return await ViewAsync(servers, http);
    }
}
