using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The owner's handle on a <see cref="DatabaseActor"/>. Its calls have no timeout, since a large transfer may
/// take any time; they fail when the actor ends.</summary>
[Secret]
sealed class DatabaseSession : IDatabaseSession
{
    readonly ActorSystem _system;
    readonly Lock _lock = new();
    TaskCompletionSource<byte[]>? _call;
    DatabaseException? _ended;

    public DatabaseSession(ActorSystem system, bool isGated)
    {
        _system = system;
        Gate = new(system, isGated, () => Actor.Tell(new RoundWanted(), ActorRefs.NoSender));
    }

    public enum Step
    {
        Open,
        Attach,
        Stage,
        Resume,
        Detach,
    }

    public IActorRef Actor { get; set; } = ActorRefs.Nobody;

    public OutputGate Gate { get; }

    public string Folder { get; set; } = "";

    public IVolumeFile? Volume { get; set; }

    public DatabaseStatus Status
    {
        get => _ended is { } cause ? field with { Phase = DatabasePhase.Ended, Problem = cause.Message } : field;
        set;
    } = new(DatabasePhase.Restoring, 0, 0, 0);

    IOutputGate IDatabaseSession.Gate => Gate;

    public Task OpenAsync() => CallAsync(Step.Open);

    public Task AttachAsync() => CallAsync(Step.Attach);

    public Task<byte[]> StageAsync() => CallAsync(Step.Stage);

    public Task ResumeAsync() => CallAsync(Step.Resume);

    public Task DetachAsync() => CallAsync(Step.Detach);

    public void Dispose()
        => TryEnd(new(DatabaseFault.Closed, terms => $"the app's {terms.Noun} was closed on this node"));

    public void CompleteCall(byte[] result)
    {
        if (Interlocked.Exchange(ref _call, null) is { } call)
            _system.Later(() => call.SetResult(result));
    }

    /// <returns>False if it had ended before.</returns>
    public bool TryEnd(DatabaseException cause)
    {
        lock (_lock)
        {
            if (_ended is not null)
                return false;
            _ended = cause;
        }
        Gate.Shut(cause);
        if (Interlocked.Exchange(ref _call, null) is { } call)
            _system.Later(() => call.SetException(cause.Copy()));
        ((IInternalActorRef)Actor).Stop();
        return true;
    }

    Task<byte[]> CallAsync(Step step)
    {
        var call = new TaskCompletionSource<byte[]>();
        lock (_lock)
        {
            if (_ended is not null)
                return Task.FromException<byte[]>(_ended.Copy());
            _call = _call is null ? call : throw new InvalidOperationException("another call is still running");
        }
        Actor.Tell(new StepWanted(step), ActorRefs.NoSender);
        return call.Task;
    }

    public sealed record StepWanted(Step Step) : IDeadLetterSuppression;

    public sealed record RoundWanted : IDeadLetterSuppression;
}
