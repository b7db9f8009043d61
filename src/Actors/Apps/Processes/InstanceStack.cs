using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>The app's services during one run of an instance. The instance that owns the volume owns them too, and
/// the others on its machine join their network. Disposing kills them, unless they were parked for the next instance.
/// </summary>
sealed class InstanceStack(InstanceScope scope, LocalInstance instance, DeployedApp app, InstanceDatabase database)
    : IDisposable
{
    const int PasswordBytes = 16, PasswordBytesMax = 1_024;

    static readonly TimeSpan DependencyPoll = TimeSpan.FromSeconds(1), SharePause = TimeSpan.FromSeconds(1);
    static readonly TimeSpan HandoverWaitMax = TimeSpan.FromMilliseconds(500);

    readonly AppProcess _settings = app.Manifest.Process!;

    // No service can have this name.
    readonly SandboxKey _key = new($"#{instance.Assigned.Id}");
    bool _isOwner;
    LocalService? _entered;

    /// <summary>Null if the version has no services, or they run on another machine.</summary>
    public RunningStack? Running { get; private set; }

    /// <summary>What the output of the instance's process waits for. It is null if the process cannot learn of a write
    /// before that is replicated.</summary>
    public Func<Task>? Gate => database.Session is { } session ? session.Gate.WaitAsync
        : Running is { } joined ? joined.PassGateAsync : null;

    /// <summary>The variables that the services give to the app's own processes.</summary>
    public Dictionary<string, string>? Exports => !instance.Assigned.IsBesideServices ? Running?.Specs.Exports
        : new ServiceSpecs(app, app.ServicePasswords.GetValueOrDefault(app.Name, ""), scope.AwsVariablesOf(app), "")
            .Exports;

    /// <summary>Whether the table wants the password of the services, and has none or another.</summary>
    public bool OwesPassword => _isOwner && database.IsAttached && Running is { HasEnded: false } stack
        && instance.App.Current?.ServicePasswords.GetValueOrDefault(app.Name) is { } shared && shared != stack.Password;

    /// <summary>The service in which a one-off command runs; null for the app's own code.</summary>
    StackService? CommandService => (instance.Console, _settings.Stack) switch
    {
        (null, _) or (_, null) => null,
        ({ Service: var name }, { } stack) when _settings.HasOwnCode => stack.Find(name ?? ""),
        ({ Service: null }, { Services: [var only] }) => only,
        ({ Service: var name }, { } stack) => stack.Find(name ?? stack.Web?.Service ?? "")
            ?? throw Input.Wrong("--service", string.Join(" or ", stack.Services.Select(one => one.Name))),
    };

    /// <summary>Takes over what the last instance has left running, or ends it. Call it before the volume opens.
    /// </summary>
    public async Task ClaimAsync()
    {
        if (!instance.Assigned.OwnsLog)
            return;
        await instance.App.Changes.UntilAsync(() => (Running = instance.App.Stack)?.TryAdopt() != false);
        _isOwner = true;
        // The writes of running services could not be discarded with those of a failed migration.
        if (Running is null || (_settings.Stack is not null && instance.Assigned.IsMain && !database.HoldsVolume))
            return;
        await Running.StopAsync(static () => false);
        Running.End();
        Running = null;
    }

    /// <summary>Lets the services start, or joins them. An exclusive command in a service runs without any, but
    /// before the app's first start with those that its service depends on.</summary>
    /// <returns>Whether this instance has to wait for them.</returns>
    public async Task<bool> StartAsync(Action throwIfInterrupted)
    {
        if (_settings.Stack is null)
            return false;
        if (instance.Assigned.IsBesideServices)
        {
            await JoinIfHereAsync(throwIfInterrupted);
            return false;
        }
        if (!_isOwner)
        {
            Running = instance.App.Stack ?? throw ProcessCalls.PlanChanged();
            if (instance.Assigned.Generation.RollsCode && CommandService is null)
                Enter(service: null);
            return false;
        }
        var isRestart = instance.IsCandidate && Running?.Specs.App is { } earlier && earlier.Version == app.Version
            && earlier.Secrets.ToHashSet().SetEquals(app.Secrets);
        var session = database.Session!;
        var maintenance = instance.IsCandidate ? instance.Plan?.Rollout?.Maintenance : null;
        Invariant.Require(maintenance is null || (Running is null && database.HoldsVolume),
            "no service runs during a maintenance, and its changes wait for the switch");
        var password = maintenance?.Kind == MaintenanceKind.Password ? await WritePasswordAsync(session.Volume!)
            : Running?.Password ?? await ReadPasswordAsync(session.Volume!);
        var specs = new ServiceSpecs(app, password, scope.AwsVariablesOf(app), instance.Node)
        {
            Url = scope.Ports.UrlOf(app.Name),
        };
        Running ??= instance.App.Stack = new(instance.App, session.Volume!, RandomText(), password) { Specs = specs };
        (Running.Specs, Running.TakenFiles) = (specs, instance.FilesToTake);
        Running.OpenGate(session.Gate);
        Background.Run(() => SharePasswordAsync(Running));
        if (CommandService is { } target)
        {
            if (instance.Plan?.Live is null)
                await StartDependenciesAsync(Running, target, throwIfInterrupted);
            return false;
        }
        if (maintenance is not null)
            await new MaintenanceRun(scope, instance, Running).RunAsync(maintenance, throwIfInterrupted);
        var completed = instance.IsCandidate ? [] : instance.Plan?.Completed?.Split(' ') ?? [];
        var applying = Running.ApplyAsync(specs.Stack.Services, service => isRestart && service.Exports.Count == 0,
            completed, throwIfInterrupted, await FindReplaceableAsync(Running));
        // The endpoint of a changed web service is closed by now. Other members need not wait for a slow stop.
        instance.Status = instance.Status with { IsServing = Running.Endpoint is not null };
        await applying;
        return true;
    }

    /// <summary>A command runs inside its service, or in a container like it if the service is down.</summary>
    /// <returns>Null if it runs in the app's own code.</returns>
    public ProcessSpec? SpecInService(IReadOnlyList<string> command)
    {
        if (CommandService is not { } service)
            return null;
        if (Running!.Find(service.Name) is { Link: { } link } running)
        {
            Enter(running);
            return new([], command) { Inside = link.Process };
        }
        var spec = Running.Specs.SpecOf(Running.Specs.Resolve(service));
        return Place(spec with
        {
            Command = command,
            StopSignal = ProcessSpec.DefaultStopSignal,
            Container = spec.Container! with { Init = ContainerInit.SignalsAll },
        });
    }

    public ProcessSpec Place(ProcessSpec spec) => Running?.Place(spec, _key)
        ?? spec with { PrivateNames = instance.App.PrivateNames(_settings.Stack) };

    public void ThrowIfEnded()
    {
        if (Running is { HasEnded: true })
            throw new Refusal(ProcessCalls.Outdated, "the app's services have stopped");
    }

    /// <summary>Explains the failure of a command that has ended with its service.</summary>
    public void ThrowIfServiceStopped()
    {
        if (_entered is { IsStopping: true })
            throw new Refusal(ProcessCalls.Outdated, $"its service {_entered.Name} was replaced or stopped");
    }

    /// <summary>Call it before the app's own process stops. Requests to the services go on.</summary>
    public void BeginHandover()
    {
        if (!_isOwner || Running is not { } stack)
            return;
        if (!_settings.HasOwnCode)
            instance.Endpoint = null;
        foreach (var service in stack.Services)
            service.WasLive |= database.IsAttached && instance.Plan?.Live == instance.Assigned.Generation;
    }

    /// <summary>Stops or parks the services after the app's other processes, and replicates the last writes.</summary>
    public async Task DetachAsync()
    {
        if (!_isOwner || Running is not { } stack)
        {
            await database.DetachAsync();
            return;
        }
        if (instance is { Assigned.HoldsServices: true, Goal: InstanceGoal.Stop })
            await AwaitCodeAsync();
        database.Unshare();
        await instance.App.Changes.UntilAsync(() => database.IsLost || instance.App.Database.Users == 1);
        var parks = database is { IsAttached: true, IsLost: false } && instance.App.KeepsStack(scope.Self);
        if (parks)
            stack.HoldOutput();
        else
            await stack.StopAsync(() => database.IsLost);
        await database.DetachAsync();
        if (!parks || database.IsLost)
            return;
        _isOwner = false;
        stack.Park();
    }

    public void Dispose()
    {
        Running?.Release(_key);
        if (_isOwner)
            Running?.End();
    }

    /// <summary>The services that may run on beside their successors. One that restarts unchanged keeps its files, so
    /// it must end before it starts again.</summary>
    async Task<List<LocalService>> FindReplaceableAsync(RunningStack stack)
    {
        var replaceable = new List<LocalService>();
        foreach (var service in instance.IsCandidate && !_settings.HasOwnCode ? stack.Serving : [])
        {
            if (service is { WasLive: true, Link: { } link } && !StackOverlap.KeepsData(service.Settings)
                && await link.Process.FindWrittenAsync(_settings.Scratch ?? []) is [])
                replaceable.Add(service);
        }
        return replaceable;
    }

    /// <summary>In the services' network, a query needs no tunnel, and only the response waits for replication.
    /// </summary>
    async Task JoinIfHereAsync(Action throwIfInterrupted)
    {
        var here = instance.App;
        await here.Changes.UntilAsync(() =>
        {
            throwIfInterrupted();
            return AreReady() || instance.Plan?.Primary()?.Member != scope.Self;
        }, ProcessRules.StartMax);
        Running = AreReady() ? here.Stack : null;

        bool AreReady() => here is { Stack.HasEnded: false, Database.Shared: not null } && here.Instances.Any(one
            => one is { Assigned.OwnsLog: true, Goal: InstanceGoal.Run, Status.State: InstanceState.Ready });
    }

    /// <summary>Open requests and shutdown handlers may still need the services.</summary>
    async Task AwaitCodeAsync()
    {
        var here = instance.App;
        var limit = ProcessRules.DrainMax + (_settings.StopTime ?? AppProcess.DefaultStopTime);
        // Without a handover, as when all members stop, the plan does not change.
        if (!here.IsNodeStopping)
            await here.Changes.UntilAsync(() => !IsUsedElsewhere() || here.IsNodeStopping, limit);
        else if (await here.Changes.UntilAsync(() => !IsUsedElsewhere() || instance.IsHandedOver, HandoverWaitMax))
            await here.Changes.UntilAsync(() => !IsUsedElsewhere(), ProcessRules.ShortDrainMax);
        await here.Changes.UntilAsync(() => database.IsLost || !here.Instances.Any(one
            => one is { Assigned.IsBesideServices: true, Goal: InstanceGoal.Stop, Link: not null }));

        bool IsUsedElsewhere() => !database.IsLost && instance is { Planned: not null, Plan: { } plan }
            && plan.Instances.Exists(one
                => one is { IsBesideServices: true, Goal: not InstanceGoal.Prepare } && one.Member != scope.Self);
    }

    async Task SharePasswordAsync(RunningStack stack)
    {
        var changes = instance.App.Changes;
        while (await changes.UntilAsync(() => OwesPassword || !IsOwner()) && IsOwner())
        {
            await scope.AskTableAsync(ProcessCalls.SharePassword(instance.Caller, stack.Password));
            await changes.UntilAsync(() => !OwesPassword, SharePause);
        }

        bool IsOwner() => _isOwner && !stack.HasEnded;
    }

    /// <summary>The command then writes and answers as the services do, through any number of sessions.</summary>
    /// <param name="service">Null if it runs in the app's own code.</param>
    void Enter(LocalService? service)
    {
        _entered = service;
        database.Leave();
        instance.Status = instance.Status with { IsInService = true };
    }

    /// <summary>The command also runs if one of them fails, since it may be the repair.</summary>
    async Task StartDependenciesAsync(RunningStack stack, StackService target, Action throwIfInterrupted)
    {
        var needed = StackOrder.DependenciesOf(target, stack.Specs.Stack);
        await stack.ApplyAsync(needed, static _ => false, [], throwIfInterrupted);
        var (start, changes) = (new StackStart(stack.Specs.Stack), instance.App.Changes);
        for (var began = changes.Now; start.FindFailure(stack.Statuses, changes.Now - began) is null;)
        {
            throwIfInterrupted();
            if (await changes.UntilAsync(IsReady, DependencyPoll) || changes.Now - began >= ProcessRules.ReleaseMax)
                return;
        }

        bool IsReady() => start.IsComplete(stack.Statuses) && StackOrder.MayStart(target, stack.Statuses);
    }

    string RandomText() => Convert.ToHexStringLower(scope.RandomBytes(PasswordBytes));

    async Task<string> ReadPasswordAsync(IVolumeFile volume)
    {
        using var stored = new MemoryStream();
        if (await volume.SizeOfAsync(ServiceSpecs.PasswordFile) is > 0 and <= PasswordBytesMax
            && await volume.TryReadFileAsync(ServiceSpecs.PasswordFile, stored))
            return Encoding.UTF8.GetString(stored.ToArray()).Trim();
        return await WritePasswordAsync(volume);
    }

    /// <summary>A new one precedes in the log all data that it protects.</summary>
    async Task<string> WritePasswordAsync(IVolumeFile volume)
    {
        var password = RandomText();
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(password));
        await volume.WriteFileAsync(ServiceSpecs.PasswordFile, content);
        return password;
    }
}
