using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Settings;
using Next = QuilActors.Actors.Servers.SettingsSync.Next;

namespace QuilActors.Actors.Servers;

/// <summary>/user/settings-follower: writes the shared settings to a server's files, and restarts its node when the
/// service table allows it. Only one task uses the files at a time; the long poll between steps needs no turn.
/// </summary>
sealed class SettingsFollower : ReceiveActor, IWithTimers, IInspectable
{
    public const string Name = "settings-follower";

    static readonly TimeSpan Pause = TimeSpan.FromSeconds(1), RefusedPause = TimeSpan.FromSeconds(5);

    readonly SettingsSync _sync;
    readonly Func<Task> _restart;
    readonly List<IActorRef> _askers = [];
    bool _isBusy, _isStepDue;

    SettingsFollower(SettingsSync sync, Func<Task> restart)
    {
        (_sync, _restart) = (sync, restart);
        Receive<StepDue>(_ =>
        {
            _isStepDue = true;
            StartNext();
        });
        Receive<SyncNow>(_ =>
        {
            _askers.Add(Sender);
            StartNext();
        });
        Receive<Synced>(synced =>
        {
            foreach (var asker in synced.Askers)
                asker.Tell(synced.Reply);
            Release();
        });
        Receive<Stepped>(stepped =>
        {
            OnStepped(stepped.Next);
            Release();
        });
        Receive<Status.Failure>(failure =>
        {
            OnFailure(failure.Cause);
            Release();
        });
        Receive<StepOutcome>(watched => Schedule(watched.Pause));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="restart">Stops the node in order, and starts it with its files.</param>
    public static Props Props(SettingsSync sync, Func<Task> restart)
        => NodeProps.Of(() => new SettingsFollower(sync, restart));

    /// <summary>Has a follower bring its files up to date now.</summary>
    /// <exception cref="Refusal">The table is unavailable, or the calling task's owner has stopped.</exception>
    public static async Task<SettingsState> SyncAsync(IActorRef follower)
    {
        try
        {
            return await follower.Ask<SettingsState>(new SyncNow(), Deadlines.Files);
        }
        catch (Exception e) when (e is AskTimeoutException or OperationCanceledException)
        {
            throw new Refusal(Refusal.Unavailable, "this server is busy or restarting; try again");
        }
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["revision"] = _sync.Applied.Revision,
        ["restart waits"] = _sync.Applied.RestartWaits,
        ["differences"] = _sync.Applied.Differences,
    };

    protected override void PreStart() => Schedule(TimeSpan.Zero);

    void Schedule(TimeSpan pause) => Timers.StartSingleTimer(nameof(StepDue), new StepDue(), pause);

    void Release()
    {
        _isBusy = false;
        StartNext();
    }

    /// <summary>A due step goes first, so that requests cannot starve it. One sync answers all that wait.</summary>
    void StartNext()
    {
        if (_isBusy)
            return;
        if (_isStepDue)
        {
            (_isBusy, _isStepDue) = (true, false);
            Background.Pipe(_sync.StepAsync, Self, success: next => new Stepped(next, _sync.Applied.Problem));
        }
        else if (_askers.Count > 0)
        {
            IActorRef[] askers = [.. _askers];
            _askers.Clear();
            _isBusy = true;
            Background.Pipe(_sync.SyncAsync, Self, success: state => new Synced(askers, state, _sync.Applied.Problem),
                failure: fault => new Synced(askers, new Status.Failure(fault), fault.Message));
        }
    }

    void OnStepped(Next next)
    {
        if (next == Next.Restart)
        {
            Context.GetLogger().Info("the shared settings have changed, so the node restarts");
            Background.Run(_restart);
        }
        else if (next == Next.Poll)
        {
            Schedule(Pause);
        }
        else
        {
            Background.Pipe(_sync.WatchAsync, Self, success: answer => answer.IsRefusal
                ? new StepOutcome(RefusedPause, answer.Message) : new StepOutcome(TimeSpan.Zero, _sync.Applied.Problem),
                failure: static _ => new StepOutcome(RefusedPause));
        }
    }

    void OnFailure(Exception fault)
    {
        var isOutage = fault is Refusal { Code: Refusal.Unavailable };
        if (!isOutage)
            Context.GetLogger().Info("cannot follow the shared settings now: {0}", fault.Message);
        Schedule(isOutage ? Pause : RefusedPause);
    }

    sealed record StepDue;

    sealed record SyncNow;

    sealed record Stepped(Next Next, string? Error) : IWorkOutcome;

    /// <param name="Reply">It has the values of the settings.</param>
    sealed record Synced(IActorRef[] Askers, [property: Secret] object Reply, string? Error) : IWorkOutcome;
}
