using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The dependencies of the actors under /user/os/apps. It outlives their restarts. Thread-safe.</summary>
[Secret]
sealed class AppScope(AppPorts ports) : InstanceScope
{
    public required Account Account { get; init; }

    public required UploadRoom Room { get; init; }

    public required SnapshotRoom Snapshots { get; init; }

    public required IAppInvoker Calls { get; init; }

    public required IAppPeers Peers { get; init; }

    public required IProcessRouter Router { get; init; }

    public ClaimedWork Claims { get; } = new();

    public override AppPorts Ports => ports;

    public override bool HasOtherMachines => Peers.InReach.Count > 1;

    public override TimeSpan FollowInterval => TimeSpan.FromSeconds(1);

    public override IReadOnlyDictionary<string, string> AwsVariablesOf(DeployedApp app)
        => AppAwsVariables.Of(Account, app);

    public override Task<T> WithRoomAsync<T>(string app, long bytes, Func<Task<T>> upload)
        => Snapshots.UploadAsync(Peers, bytes, upload);

    public override void Log(DeployedApp app, string text) => Calls.Log(app, text);
}
