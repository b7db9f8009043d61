using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>The gateways' client for running apps. Failures are a <see cref="Refusal"/>. Thread-safe.</summary>
/// <param name="os">/user/os.</param>
sealed class AppsClient(IActorRef os, AppPorts ports)
{
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    volatile AppRuntime? _runtime;
    volatile Task<bool>? _confirmation;

    public AppDirectory Directory => ports.Directory;

    /// <summary>Null until this client has needed the node's apps, as it does for every request to one.</summary>
    public RequestLog? Requests => _runtime?.Requests;

    /// <summary>Whether an app that is not in <see cref="Directory"/> is known not to exist.</summary>
    public async ValueTask<bool> IsCompleteAsync()
    {
        if (Directory.IsComplete)
            return true;
        // Anonymous requests lead here, so concurrent ones share a read of the table.
        if (_confirmation is not { IsCompleted: false } confirmation)
            _confirmation = confirmation = ConfirmNoAppsAsync();
        return await confirmation || Directory.IsComplete;
    }

    public Task<AppCallResult> InvokeAsync(InvokeApp request)
        => _runtime?.Scope.Calls.InvokeAsync(request) ?? StartAndInvokeAsync(request);

    public async ValueTask RecordAsync(DirectResponse response)
    {
        try
        {
            (_runtime ?? await StartAsync()).Activity.Record(response);
        }
        catch (Refusal)
        {
            // The node is starting or stopping, and has no counters.
        }
    }

    /// <inheritdoc cref="AppActivity.RecordProxied"/>
    public void RecordProxied(DeployedApp app, int status, TimeSpan duration)
        => _runtime?.Activity.RecordProxied(app, status, duration);

    /// <returns>Null on a node that has no apps, or is starting or stopping.</returns>
    public async Task<IMemberDirectory?> FindMembersAsync()
    {
        try
        {
            return (await FindAsync(hasApp: false))?.MemberDirectory;
        }
        catch (Refusal)
        {
            return null;
        }
    }

    /// <summary>It starts the node's apps, even if there are none yet.</summary>
    public async Task<IReadOnlyList<AppMember>> FetchMembersAsync()
        => await (await StartAsync()).MemberDirectory.FetchAsync();

    /// <summary>For a key that the router has chosen. In doubt, it gets no more trust than a host.</summary>
    public bool IsHost(Bytes32 key) => _runtime?.MemberDirectory.Find(key) is null;

    /// <summary>Whether this node does not hear the member or host now.</summary>
    public bool IsUnreachable(Bytes32? key) => key is { } machine && _runtime?.Machines.IsConnected(machine) == false;

    /// <exception cref="Refusal">The node is stopping.</exception>
    public async Task<IHostAcceptor> HostsAsync()
        => await AskAsync(new GetHostAcceptor(), Timeout) as IHostAcceptor ?? throw Starting();

    public async ValueTask<IProcessRouter> RouterAsync() => (_runtime ?? await StartAsync()).Scope.Router;

    public async Task<IAppProcesses> ProcessesAsync() => (await StartAsync()).Processes;

    public async Task<string> NameOfAsync(Bytes32 member) => (await StartAsync()).Members.NameOf(member);

    /// <summary>Reads the merged log of an app that exists.</summary>
    public async Task<AppLogPage> ReadLogsAsync(AppLogQuery query, CancellationToken cancel)
        => await (await StartAsync()).Members.ReadLogsAsync(query).WaitAsync(cancel);

    /// <param name="app">Null for all apps.</param>
    /// <returns>Empty on a node without apps.</returns>
    public async Task<IReadOnlyList<MemberApps>> StatusAsync(string? app, CancellationToken cancel)
        => await FindAsync(hasApp: false) is { } found ? await found.Members.StatusAsync(app).WaitAsync(cancel) : [];

    /// <summary>Waits up to about ten seconds until the connected members serve this revision or a later one.</summary>
    public async Task<AppRollout> WaitForAsync(string app, long revision, CancellationToken cancel)
        => await (await StartAsync()).Members.WaitAsync(app, served => served?.Revision >= revision, cancel);

    public async Task<AppRollout> WaitForRemovalAsync(string app, long serial, CancellationToken cancel)
        => await (await StartAsync()).Members.WaitAsync(app, served => served?.Serial != serial, cancel);

    /// <summary>Replays a call on this node.</summary>
    /// <returns>Null if the call has no receipt.</returns>
    public async Task<AppVerificationView?> VerifyAsync(string callId, CancellationToken cancel)
    {
        callId = CallRules.ParseId(callId);
        return await FindAsync(hasApp: false) is { } runtime ? await runtime.Verifier.VerifyAsync(callId, cancel)
            : await IsCompleteAsync() ? null : throw Starting();
    }

    /// <param name="child">See <see cref="ToAppChild"/>.</param>
    public async Task<T> AskAsync<T>(DeployedApp app, string child, object message, TimeSpan timeout)
        => await AskAsync(new ToAppChild(app.Name, app.Serial, child, message), timeout) is T answer
            and not NotRunning ? answer : throw Starting();

    static Refusal Starting() => new(Refusal.Unavailable, "this node is still starting its apps; try again");

    async Task<bool> ConfirmNoAppsAsync()
    {
        try
        {
            return await AskAsync(new ConfirmNoApps(), Timeout) is true;
        }
        catch (Refusal)
        {
            return false;
        }
    }

    async Task<AppCallResult> StartAndInvokeAsync(InvokeApp request)
        => await (await StartAsync()).Scope.Calls.InvokeAsync(request);

    async Task<AppRuntime> StartAsync() => await FindAsync(hasApp: true) ?? throw Starting();

    async Task<AppRuntime?> FindAsync(bool hasApp)
        => _runtime ??= await AskAsync(new GetAppRuntime(hasApp), Timeout) as AppRuntime;

    async Task<object> AskAsync(object message, TimeSpan timeout)
    {
        try
        {
            return await os.Ask<object>(message, timeout, CancellationToken.None);
        }
        catch (AskTimeoutException)
        {
            throw new Refusal(Refusal.Unavailable, "the node did not respond in time; try again");
        }
    }
}
