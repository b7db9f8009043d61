using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>Either end of a <see cref="HostStream.Calls"/> stream, on which both ends multiplex their requests and
/// notices. Thread-safe.</summary>
[Secret]
sealed class CallChannel
{
    readonly ActorSystem _system;
    readonly FrameStream _frames;
    readonly Lock _lock = new();
    readonly SortedDictionary<uint, TaskCompletionSource<HostFrame?>> _asked = [];
    List<(HostFrame Frame, IDisposable? Held)> _queued = [];
    TaskCompletionSource? _writerWaits;
    uint _lastId;
    long _heard, _unsent;
    volatile bool _isClosed;

    public CallChannel(ActorSystem system, Stream stream)
        => (_system, _frames, _heard) = (system, new(stream) { OnInput = Hear }, system.Scheduler.MonotonicClock.Ticks);

    /// <summary>The time since the last byte arrived.</summary>
    public TimeSpan Silence => _system.Scheduler.MonotonicClock - new TimeSpan(Volatile.Read(ref _heard));

    public bool IsResponsive => !_isClosed && Silence < HostLimits.Responsive;

    /// <summary>What is queued or being written.</summary>
    public long UnsentBytes => Volatile.Read(ref _unsent);

    /// <summary>Reads and writes until the stream fails, and then ends all requests.</summary>
    /// <param name="receive">Gets the requests and notices, in order. Nothing is read until it has returned.</param>
    /// <param name="pace">Precedes the handling of each frame, also of a response.</param>
    /// <exception cref="Refusal">The other end has refused the stream, or has sent a malformed notice.</exception>
    public async Task RunAsync(
        int bytesMax, Action<HostFrame> receive, Func<HostFrame, ValueTask>? pace, CancellationToken cancel)
    {
        using var running = new TimeLimit(_system, null, cancel);
        var ended = running.Token;
        var stop = ended.Register(Close);
        Background.Run(() => WriteAsync(ended));
        try
        {
            while (!_isClosed)
            {
                var frame = await _frames.ReadAsync(bytesMax, ended);
                if (pace is not null)
                    await pace(frame);
                if (frame is { Kind: HostFrameKind.Refusal, Id: 0 })
                    throw frame.ToRefusal();
                if (frame.Kind is HostFrameKind.Reply or HostFrameKind.Refusal)
                    Complete(frame.Id, frame);
                else
                    receive(frame);
            }
            throw new IOException("the stream was closed");
        }
        finally
        {
            stop.Unregister();
            Close();
        }
    }

    /// <param name="held">Is disposed once the frame is written or dropped.</param>
    /// <returns>False if the channel has ended.</returns>
    public bool TrySend(HostFrame frame, IDisposable? held = null)
    {
        lock (_lock)
        {
            if (!_isClosed)
            {
                _queued.Add((frame, held));
                Interlocked.Add(ref _unsent, frame.Bytes);
                WakeWriter();
                return true;
            }
        }
        held?.Dispose();
        return false;
    }

    /// <returns>Null if it was not sent. Otherwise a task with the response, or with null if none came.</returns>
    public Task<HostFrame?>? TryAsk(HostFrame request, CancellationToken cancel)
    {
        var answered = new TaskCompletionSource<HostFrame?>();
        uint id;
        lock (_lock)
        {
            if (_isClosed || cancel.IsCancellationRequested)
                return null;
            _asked[id = _lastId = Math.Max(1, unchecked(_lastId + 1))] = answered;
        }
        TrySend(request with { Id = id });
        return AwaitAsync(id, answered.Task, cancel);
    }

    /// <returns>Null if no response came.</returns>
    public async Task<HostFrame?> AskAsync(HostFrame request, TimeSpan timeout, CancellationToken cancel = default)
    {
        using var limit = new TimeLimit(_system, timeout, cancel);
        return TryAsk(request, limit.Token) is { } asked ? await asked : null;
    }

    /// <summary>Answers a request of a later release, and ignores such a notice.</summary>
    public void RefuseUnknown(HostFrame frame)
    {
        if (frame.Id != 0)
            TrySend(HostFrame.Refusing(Refusal.UnknownAction($"{frame.Kind}")) with { Id = frame.Id });
    }

    async Task<HostFrame?> AwaitAsync(uint id, Task<HostFrame?> answered, CancellationToken cancel)
    {
        var stop = cancel.UnsafeRegister(_ => Complete(id, null), null);
        var response = await answered;
        stop.Unregister();
        return response;
    }

    void Hear() => Volatile.Write(ref _heard, _system.Scheduler.MonotonicClock.Ticks);

    void Complete(uint id, HostFrame? response)
    {
        lock (_lock)
        {
            if (_asked.Remove(id, out var answered))
                _system.Later(() => answered.SetResult(response));
        }
    }

    void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            foreach (var id in _asked.Keys.ToArray())
                Complete(id, null);
            WakeWriter();
        }
    }

    void WakeWriter()
    {
        if (_writerWaits is not { } waits)
            return;
        _writerWaits = null;
        _system.Later(waits.SetResult);
    }

    /// <summary>The frames that are queued during one write share the next.</summary>
    async Task WriteAsync(CancellationToken cancel)
    {
        for (var isLast = false; !isLast;)
        {
            List<(HostFrame Frame, IDisposable? Held)> taken;
            Task? woken;
            lock (_lock)
            {
                (taken, _queued, isLast) = (_queued, [], _isClosed);
                woken = taken.Count > 0 || isLast ? null : (_writerWaits = new()).Task;
            }
            try
            {
                if (woken is not null)
                    await woken;
                else if (!isLast)
                    await _frames.WriteAsync(taken.ConvertAll(static one => one.Frame), cancel);
            }
            catch (Exception fault) when (FrameStream.IsEnd(fault))
            {
                Close();
            }
            foreach (var (frame, held) in taken)
            {
                Interlocked.Add(ref _unsent, -frame.Bytes);
                held?.Dispose();
            }
        }
    }
}
