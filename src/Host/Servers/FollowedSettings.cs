using Akka.Actor;
using QuilActors.Actors.Servers;
using QuilActors.Actors.Systems;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Servers;

/// <summary>Connects a server's <see cref="SettingsFollower"/> to the admin API and the health. Thread-safe.</summary>
sealed class FollowedSettings(SettingsSync sync, string server) : IAsyncDisposable
{
    readonly TaskCompletionSource<KeptWorker> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Owns the requests to the follower, so that none waits for it once it has stopped.</summary>
    readonly BackgroundWork _requests = new();
    KeptWorker? _follower;

    public AppliedSettingsView Applied => sync.Applied;

    /// <summary>They name no values, since the health needs no token.</summary>
    public static IEnumerable<HealthIssue> IssuesOf(SettingsSync sync, string server)
    {
        var applied = sync.Applied;
        if (applied.Problem is not null)
            yield return Warning("this server cannot apply the shared settings", "`quil server settings` says why");
        if (applied.RestartWaits is { } reason)
        {
            yield return Warning($"new settings wait for a restart of this server: {reason}",
                $"start or resume the others in `quil server ls`, or run `systemctl restart quil@{server}`");
        }
        foreach (var row in sync.Differences)
        {
            yield return Warning($"the setting {row.Path} differs from the network's ({row.Origin})",
                "see `quil server settings`, and give all servers one value with "
                + (SharedPaths.Settable.Contains(row.Path) ? $"`quil server set {row.Path}=VALUE`"
                    : "the option of `quil server init`") + $"; {ServerHome.SiteFile} overrides it");
        }

        static HealthIssue Warning(string message, string fix) => new(HealthModel.Settings, false, message, fix);
    }

    public IEnumerable<HealthIssue> Issues() => IssuesOf(sync, server);

    /// <summary>Call it once the node's ports are open.</summary>
    public void Start(ActorSystem system, Func<Task> restart)
        => _started.SetResult(
            _follower = KeptWorker.Start(system, SettingsFollower.Props(sync, restart), SettingsFollower.Name));

    /// <exception cref="Protocols.Services.Refusal">A pair is not valid, or the table is unavailable.</exception>
    public async Task ChangeAsync(IReadOnlyList<string> pairs, CancellationToken cancel)
    {
        var follower = await _started.Task.WaitAsync(cancel);
        var state = await _requests.RunAsync(() => SettingsFollower.SyncAsync(follower.Actor)).WaitAsync(cancel);
        await sync.ChangeAsync(pairs, state, cancel);
    }

    public async ValueTask DisposeAsync()
    {
        _started.TrySetCanceled();
        await _requests.DisposeAsync();
        await KeptWorker.StopAsync(_follower);
    }
}
