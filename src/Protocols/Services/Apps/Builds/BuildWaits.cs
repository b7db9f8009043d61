namespace QuilActors.Protocols.Services.Apps;

/// <summary>Says why no member can start a new build at once.</summary>
static class BuildWaits
{
    /// <returns>A line for its log; empty if nothing is ahead of it.</returns>
    public static string LineOf(TableTransaction tx, BuildRow build)
    {
        var ahead = BuildRows.Queue(tx).Where(one => one.Id < build.Id).ToList();
        if (ahead.FindLast(one => one.App == build.App) is { } own)
            return $"the build waits for build {own.Number} of this app\n";
        if (AppRows.Find(tx, build.App) is { } app && ProcessRows.Plan(tx, app.Serial)?.Rollout is { } rollout)
            return $"the build waits for the rollout of version {rollout.Generation.Version}\n";
        var running = ahead.FindAll(static one => one.State == BuildState.Running);
        if (running is [] || tx.Members.Reachable.Except(running.Select(static one => one.Attempt!.Member)).Any())
            return "";
        // A deploy token learns nothing about other apps.
        var names = running.Select(
            one => $"{one.Attempt!.Node} builds {(build.IsByAdmin ? one.App : "another app")}");
        var queued = ahead.Count - running.Count;
        return $"the build waits for a free member: {string.Join(", ", names)}"
            + (queued == 0 ? "\n" : $", and {queued} more {(queued == 1 ? "build is" : "builds are")} ahead of it\n");
    }
}
