using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The events of builds, repositories and previews. Errors, gains and commits are users' text, so they are
/// left out.</summary>
static class BuildAlerts
{
    public static void Ended(TableTransaction tx, BuildRow build)
    {
        // A rollout reports its own failure.
        if (build is not { State: BuildState.Failed or BuildState.Held, IsDryRun: false, Rollout: null })
            return;
        var outcome = build.State == BuildState.Held ? "waits for approval" : "failed";
        NetworkEvents.Raise(
            tx, new(NetworkEvent.DeployFailed, build.App, $"build {build.Number} of the app {build.App} {outcome}")
            {
                Fix = $"see `quil app builds log {build.App} {build.Number}`",
                IsSilent = AppSource.IsPreview(tx, build.App),
            });
    }

    public static void PreviewRemoved(TableTransaction tx, string app, string cause) => NetworkEvents.Raise(
        tx, new(NetworkEvent.PreviewRemoved, app, $"the preview {app} was deleted with its data, because {cause}")
        { IsSilent = true });

    public static void RepositoryStopped(TableTransaction tx, string app)
        => NetworkEvents.Raise(tx, IncidentOf(app, EventState.Opened) with { Fix = $"see `quil app source {app}`" });

    public static void RepositoryResolved(TableTransaction tx, string app)
        => NetworkEvents.Raise(tx, IncidentOf(app, EventState.Resolved));

    static NetworkEvent IncidentOf(string app, EventState state)
        => new(NetworkEvent.Repository, app, $"the repository of the app {app} is not read, so no commit is deployed")
        { State = state };
}
