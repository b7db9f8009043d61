using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps: follows the registry with a long poll, writes the <see cref="AppDirectory"/> and supervises
/// one child per app. While the registry is unavailable, the node serves the versions that it knows.</summary>
sealed class AppsSupervisor : BackoffSupervisor, IInspectable
{
    static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>By then the processes of a removed app have ended.</summary>
    static readonly TimeSpan DeletionDelay = TimeSpan.FromSeconds(30);

    readonly AppRuntime _runtime;
    readonly AppDirectory _directory;


    /// <summary>The revisions that replace those in the directory once their code is compiled, by app name.</summary>
    readonly Dictionary<string, DeployedApp> _loading = [];
    long _revision, _newestSerial;
    string? _failure;

    AppsSupervisor(AppRuntime runtime)
    {
        (_runtime, _directory) = (runtime, runtime.Scope.Ports.Directory);
        Receive<Retry>(_ => Poll());
        Receive<Polled>(OnPolled);
        Receive<DeleteDatabaseCopies>(_ => DeleteCopiesOfRemovedApps());
        Receive<LoadEnded>(ended =>
        {
            if (_loading.GetValueOrDefault(ended.App.Name) == ended.App)
                Switch(ended.App);
        });
        Receive<ToAppChild>(to =>
        {
            if (Find(to.App) is { } app)
                app.Forward(to);
            else
                Sender.Tell(new NotRunning());
        });
    }

    public static Props Props(AppRuntime runtime) => NodeProps.Of(() => new AppsSupervisor(runtime));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["apps"] = _directory.Count,
        ["revision"] = _revision,
        ["registry"] = _failure ?? (_directory.IsComplete ? "current" : "loading"),
        ["members in reach"] = _runtime.Scope.Peers.InReach.Count,
    };

    protected override void PreStart()
    {
        Keep(AppPeersActor.Name, () => _runtime.PeersProps);
        Keep(DatabaseCollector.Name, () => DatabaseCollector.Props(_runtime.Scope));
        Keep(SignalWatcher.Name, () => SignalWatcher.Props(_runtime.Scope));
        if (_runtime.Scope.Ports is { Tasks: { } runner, JobSlots: var slots })
        {
            var (scope, local) = (_runtime.Scope, new LocalPlacement(Context.System, runner, slots));
            Keep(TaskSupervisor.Name, () => TaskSupervisor.Props(scope, local));
            Keep(MarketPlacement.Name, () => TaskSupervisor.Props(scope, new MarketPlacement(scope, local)));
        }
        foreach (var app in _directory.All())
            Start(app.Name);
        Poll();
    }

    void Poll() => Background.Pipe(
        () => _runtime.Scope.AskTableAsync(AppCalls.Watch(_revision, waits: _directory.IsComplete)), Self,
        success: answer => new Polled(answer),
        failure: fault => new Polled(Answer.Unavailable(fault.Message)));

    void OnPolled(Polled polled)
    {
        _failure = polled.Answer.IsRefusal ? polled.Answer.Message : null;
        if (_failure is not null)
        {
            Timers.StartSingleTimer(nameof(Retry), new Retry(), RetryDelay);
            return;
        }
        Apply(AppCalls.ReadChanges(polled.Answer));
        Poll();
    }

    void Apply(AppChanges changes)
    {
        foreach (var app in changes.Changed)
            Update(app);
        foreach (var app in changes.Names is { } names ? _directory.All().ExceptBy(names, app => app.Name) : [])
        {
            _directory.Remove(app.Name);
            _loading.Remove(app.Name);
            Release(app.Name);
        }
        if (changes.Names is not null || !_directory.IsComplete)
            Timers.StartSingleTimer(nameof(DeleteDatabaseCopies), new DeleteDatabaseCopies(), DeletionDelay);
        _revision = changes.Revision;
        if (changes.HasMore)
            return;
        _directory.IsComplete = true;
        _runtime.Activity.Prune(_newestSerial);
        _runtime.LocalApps.Prune(_newestSerial);
    }

    void DeleteCopiesOfRemovedApps()
    {
        if (!_directory.IsComplete || _runtime.Scope.Ports.Databases is not { } ports)
            return;
        Background.Run(() => ports.Files.DeleteAsync(IsRemoved));
        if (ports.Volumes is { } volumes && (volumes.IsValueCreated || ports.HadVolumes))
            Background.Run(() => volumes.Value.DeleteAsync(IsRemoved));

        bool IsRemoved(long serial) => _directory.All().All(app => app.Serial != serial);
    }

    void Update(DeployedApp app)
    {
        if (!MustLoadFirst(app))
        {
            Switch(app);
            return;
        }
        _loading[app.Name] = app;
        Background.Pipe(() => _runtime.Scope.Ports.Runner.LoadAsync(app.Program, null, CancellationToken.None), Self,
            success: _ => new LoadEnded(app), failure: _ => new LoadEnded(app));
    }

    /// <summary>Compiling a WASI program can take longer than requests wait for a slot, so an app that is in use here
    /// stays on its version meanwhile. Disabling it or making it private never waits.</summary>
    bool MustLoadFirst(DeployedApp app)
        => app is { IsDisabled: false, Manifest: { IsWasm: true, IsJavaScript: false } }
            && _directory.Find(app.Name) is { IsDisabled: false, Plan: null } served
            && served.Serial == app.Serial && served.Version != app.Version
            && (app.Manifest.Http.IsPublic || !served.Manifest.Http.IsPublic) && app.PasswordHash == served.PasswordHash
            && _runtime.Activity.Usage(app.Name) is [{ Calls: > 0 }];

    void Switch(DeployedApp app)
    {
        _loading.Remove(app.Name);
        var isKnown = _directory.Find(app.Name)?.Serial == app.Serial;
        _directory.Set(app);
        if (isKnown)
            Find(app.Name)?.Tell(new AppChanged(app));
        else
            Release(app.Name);
        _newestSerial = Math.Max(_newestSerial, app.Serial);
        Start(app.Name);
    }

    void Start(string name)
    {
        Keep(name, () => AppSupervisor.Props(_runtime, _directory.Find(name)!));
        if (_directory.Find(name)!.Plan is null)
            return;
        Keep(LeaseRenewer.Name, () => LeaseRenewer.Props(_runtime.Scope, _runtime.LocalApps));
        Keep(ReportCollector.Name, () => _runtime.ReportsProps);
    }

    sealed record Retry;

    sealed record DeleteDatabaseCopies;

    [Secret]
    sealed record LoadEnded(DeployedApp App) : IDeadLetterSuppression;

    [Secret]
    sealed record Polled(Answer Answer) : IDeadLetterSuppression;
}
