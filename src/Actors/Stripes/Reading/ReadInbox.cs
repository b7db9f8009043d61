using Akka.Actor;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <param name="Result">Null if the request is overdue, but has not ended.</param>
sealed record PieceEvent(PieceRange Range, Instant Sent, HolderResult<HolderBytes>? Result);

/// <summary>Passes the events of one read to the task that runs it. Calling Task.WhenAny repeatedly would await each
/// request several times, and so leave virtual time. Disposing it returns the answers' buffers.</summary>
sealed class ReadInbox(ActorSystem system) : IDisposable
{
    readonly Lock _gate = new();
    readonly List<PieceEvent> _events = [];
    readonly List<ICancelable> _timers = [];
    TaskCompletionSource<PieceEvent>? _waiter;
    int _taken;
    bool _isClosed;

    public Task<PieceEvent> TakeAsync()
    {
        lock (_gate)
        {
            return _taken++ < _events.Count
                ? Task.FromResult(_events[_taken - 1])
                : (_waiter = new TaskCompletionSource<PieceEvent>()).Task;
        }
    }

    public void Post(PieceEvent happened)
    {
        TaskCompletionSource<PieceEvent>? waiter;
        lock (_gate)
        {
            (waiter, _waiter) = (_waiter, null);
            if (_isClosed) Release(happened);
            else _events.Add(happened);
        }
        waiter?.SetResult(happened);
    }

    public void PostAfter(TimeSpan delay, PieceEvent happened) => _timers.Add(
        system.Scheduler.Advanced.ScheduleOnceCancelable(delay, () => system.Later(() => Post(happened))));

    public void Dispose()
    {
        _timers.ForEach(static timer => timer.Cancel());
        lock (_gate)
        {
            _isClosed = true;
            _events.ForEach(Release);
            _events.Clear();
        }
    }

    static void Release(PieceEvent happened) => happened.Result?.Value?.Lent?.GiveBack();
}
