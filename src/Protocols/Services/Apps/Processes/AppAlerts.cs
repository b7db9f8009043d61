using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The events of apps. Errors and commands can hold an app's output or secrets, so they are left out.
/// </summary>
static class AppAlerts
{
    public const string Cancelled = "Cancelled";

    /// <summary>Long enough for the incident of the lost server to open.</summary>
    const long FailoverHoldMs = 2 * TimeSpan.MillisecondsPerMinute;

    const long RareRunMs = 12 * TimeSpan.MillisecondsPerHour;

    public static void Deployed(TableTransaction tx, string app, int version) => NetworkEvents.Raise(
        tx, new(NetworkEvent.Deploy, app, $"version {version} of the app {app} was deployed") { IsSilent = true });

    public static void DeployFailed(TableTransaction tx, string app, int version, string error)
    {
        var code = InstanceBackoff.CodeOf(error);
        var message = $"version {version} of the app {app} did not start{(code is null ? "" : $" ({code})")}";
        if (code == Cancelled)
            return;
        NetworkEvents.Raise(tx, new(NetworkEvent.DeployFailed, app, message, $"see `quil app logs {app}`")
        { IsSilent = AppSource.IsPreview(tx, app) });
    }

    public static void Returned(TableTransaction tx, string app, int version, int previous, string error)
    {
        var message = $"version {version} of the app {app} failed soon after its deploy "
            + $"({InstanceBackoff.CodeOf(error)}), so the app returns to version {previous}";
        NetworkEvents.Raise(tx, new(NetworkEvent.DeployFailed, app, message, $"see `quil app logs {app}`")
        { IsSilent = AppSource.IsPreview(tx, app) });
    }

    public static void FailedOver(TableTransaction tx, string app, string machine = "server") => NetworkEvents.Raise(
        tx, new(NetworkEvent.AppFailover, app, $"the app {app} lost a {machine}, and its instances there are replaced")
        {
            Fix = $"see `quil app ps {app}`",
            HoldMs = FailoverHoldMs,
            IsSilent = AppSource.IsPreview(tx, app),
        });

    /// <summary>Of a frequent command's failures in a row, only the first is an event.</summary>
    public static void CommandsEnded(TableTransaction tx, long serial, ProcessPlan before, ProcessPlan after)
    {
        foreach (var command in after.Commands ?? [])
        {
            if (before.Commands?.Find(one => one.Trigger == command.Trigger) is not { } last
                || command.Failures == last.Failures || (last.Error is not null && tx.Now - last.EndedAt < RareRunMs))
                continue;
            var app = AppRows.Require(tx, serial).Name;
            NetworkEvents.Raise(tx, new(NetworkEvent.CommandFailed, app,
                $"the command of the app {app} with the schedule {command.Trigger.Source} failed",
                $"see `quil app show {app}` and `quil app logs {app}`"));
        }
    }
}
