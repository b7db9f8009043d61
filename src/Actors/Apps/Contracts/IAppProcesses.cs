using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Chooses the instance for each request of a process app. Thread-safe.</summary>
interface IProcessRouter
{
    /// <summary>Takes a ready web instance of this node, without waiting. A forwarded request uses only this.</summary>
    /// <param name="service">Takes this service of the app's stack instead, whatever the state of the others.</param>
    /// <param name="instance">The number of the instance to take if it is ready.</param>
    IInstanceUse? TryEnter(DeployedApp app, string? service = null, int? instance = null);

    /// <summary>The app's database, if this node is its primary and is replicating it.</summary>
    IDatabaseSession? FindDatabase(DeployedApp app);

    /// <summary>Completes at once if an instance is ready. Otherwise it waits, and wakes a sleeping app.</summary>
    /// <param name="failed">The route on which this request has just failed to reach the app. Others are tried first,
    /// and then that one again after a pause. All attempts share one deadline.</param>
    /// <exception cref="Refusal">No instance became ready (<see cref="Refusal.Unavailable"/>), or too many requests
    /// wait (<see cref="Refusal.OverLimit"/>). The message is not for anonymous clients.</exception>
    ValueTask<ProcessRoute> RouteAsync(
        DeployedApp app, ProcessRoute? failed, CancellationToken cancel, string? service = null,
        Affinity? affinity = null);
}

/// <summary>Keeps an instance from sleeping, and delays its stop, until it is disposed.</summary>
interface IInstanceUse : IDisposable
{
    IInstanceLink Link { get; }

    int Version { get; }

    /// <summary>Whether it is a service that may not have opened its ports yet.</summary>
    bool IsStarting => false;
}

/// <param name="Local">The caller disposes of it. If it is null, the request is forwarded to the member.</param>
sealed record ProcessRoute(IInstanceUse? Local, Bytes32 Member)
{
    /// <summary>When the request stops waiting, by the monotonic clock; null if it has not waited yet.</summary>
    public TimeSpan? Deadline { get; init; }

    /// <summary>The number of the instance that an <see cref="Affinity"/> has chosen.</summary>
    public int? Instance { get; init; }
}

/// <summary>The operations on process apps that involve the members' instances. Failures are a <see cref="Refusal"/>.
/// Thread-safe.</summary>
interface IAppProcesses
{
    /// <summary>The instances of the app's plan, with measurements from the members that answer.</summary>
    Task<IReadOnlyList<InstanceInfo>> ListAsync(DeployedApp app);

    /// <summary>The data that the running instances would lose, from the members that answer.</summary>
    /// <param name="ignored">Paths that do not count; null for the app's <see cref="AppProcess.Scratch"/>.</param>
    Task<IReadOnlyList<WrittenFolder>> FindWrittenAsync(DeployedApp app, IReadOnlyList<string>? ignored = null);

    /// <summary>Runs a command in a new sandbox of the live version, which is on the primary if there is a database.
    /// </summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="cancel">Stops the command.</param>
    /// <param name="service">Runs it inside this service of the app's stack instead.</param>
    Task<ProcessExit> RunAsync(
        string app, IReadOnlyList<string> command, bool isExclusive, ProcessConsole console, CancellationToken cancel,
        string? service = null);

    /// <summary>Starts a command that outlasts the call and this node, and whose output goes to the app's log.
    /// </summary>
    /// <returns>The name of its instance, and its exit if it has ended already.</returns>
    Task<(string Instance, ProcessExit? Exit)> DetachAsync(
        string app, DetachedCommand command, bool isExclusive, CancellationToken cancel);

    /// <summary>Begins to restart one service of the app's stack.</summary>
    /// <returns>The primary as it was just before.</returns>
    Task<InstanceInfo> RestartAsync(DeployedApp app, string service);
}

/// <param name="Words">The program and its arguments.</param>
/// <param name="Timeout">It is stopped after this time.</param>
sealed record DetachedCommand(
    IReadOnlyList<string> Words, TimeSpan Timeout, string? Service = null, RunOptions? Options = null);

/// <param name="Node">The name of its member; null if it has none.</param>
/// <param name="Usage">Null if it is not running, or its member did not answer.</param>
/// <param name="Problem">Its latest failure, or why no member can take it.</param>
sealed record InstanceInfo(AppInstance Instance, string? Node, SandboxUsage? Usage, string? Problem)
{
    /// <inheritdoc cref="InstanceResponse.Services"/>
    public IReadOnlyList<ServiceStatus>? Services { get; init; }
}
