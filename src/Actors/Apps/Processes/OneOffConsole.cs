using System.Buffers;
using System.IO.Pipelines;
using Akka.Actor;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The member's end of a one-off command: bounded pipes for its standard streams, which the
/// <see cref="OneOffClient"/> polls, with one request per stream at a time.</summary>
sealed class OneOffConsole(ActorSystem system, ChangeSignal changes)
{
    const int BufferBytes = 256 << 10, FailureCode = 1;

    static readonly TimeSpan PollMax = TimeSpan.FromSeconds(5), SilenceMax = TimeSpan.FromSeconds(30);

    readonly Pipe _input = NewPipe(system), _output = NewPipe(system), _error = NewPipe(system);
    Func<Task>? _gate;
    InstanceRequest? _begin;
    int _requests;

    /// <summary>Null until the client has sent it. It is never stored, since it may contain secrets.</summary>
    public IReadOnlyList<string>? Command => _begin?.Command;

    /// <inheritdoc cref="InstanceRequest.Service"/>
    public string? Service => _begin?.Service;

    /// <summary>Null until the command has ended and its commits are replicated, or it has failed.</summary>
    public ProcessExit? Exit { get; set; }

    /// <summary>Whether the client has left or is silent.</summary>
    public bool IsAbandoned { get; private set; }

    /// <param name="gate">The output gate, if there is a database.</param>
    public ProcessConsole Open(Func<Task>? gate)
    {
        _gate = gate;
        return new(_input.Reader.AsStream(), _output.Writer.AsStream(), _error.Writer.AsStream())
        {
            Options = _begin?.Options,
        };
    }

    /// <returns>False if it has its command already.</returns>
    public bool TryBegin(InstanceRequest request)
    {
        var isFirst = Interlocked.CompareExchange(ref _begin, request, null) is null;
        changes.Notify();
        return isFirst;
    }

    public void Fail(string reason) => Exit ??= new(ExitCause.Stopped, FailureCode, $"was stopped: {reason}");

    /// <summary>Ends the streams, and gives the client some time to collect the rest.</summary>
    public async Task FinishAsync()
    {
        Fail("the app was changed");
        await _output.Writer.CompleteAsync();
        await _error.Writer.CompleteAsync();
        await changes.UntilAsync(() => IsAbandoned || Command is null, SilenceMax);
    }

    /// <param name="isPreparing">The client sends nothing before the instance is prepared.</param>
    public async Task WatchClientAsync(Func<bool> isPreparing)
    {
        do
            await system.Delay(SilenceMax);
        while (Interlocked.Exchange(ref _requests, 0) > 0 || isPreparing());
        Abandon();
    }

    public async Task<InstanceResponse> ServeAsync(InstanceRequest request)
    {
        Interlocked.Increment(ref _requests);
        switch (request.Operation)
        {
            case InstanceOperation.Begin:
                TryBegin(request);
                return new();
            case InstanceOperation.Leave:
                Abandon();
                return new();
            case var _ when Command is null:
                throw new InvalidOperationException("the command was lost in a restart");
            case InstanceOperation.WriteInput:
                var written = await PollAsync(_input.Writer.WriteAsync(request.Data), _input.Writer.CancelPendingFlush);
                return new() { IsFull = written.IsCanceled };
            case InstanceOperation.CloseInput:
                await _input.Writer.CompleteAsync();
                return new();
            default:
                return await ReadAsync((request.Operation == InstanceOperation.ReadOutput ? _output : _error).Reader);
        }
    }

    static Pipe NewPipe(ActorSystem system) => new(new PipeOptions(
        readerScheduler: new Dispatcher(system), writerScheduler: new Dispatcher(system),
        pauseWriterThreshold: BufferBytes, resumeWriterThreshold: BufferBytes / 2, useSynchronizationContext: false));

    void Abandon()
    {
        IsAbandoned = true;
        changes.Notify();
    }

    async Task<InstanceResponse> ReadAsync(PipeReader reader)
    {
        var read = await PollAsync(reader.ReadAsync(), reader.CancelPendingRead);
        var data = read.Buffer.ToArray();
        reader.AdvanceTo(read.Buffer.End);
        return new()
        {
            Data = data.Length > 0 && await PassesGateAsync() ? data : null,
            Exit = read.IsCompleted ? Exit : null,
        };
    }

    async Task<bool> PassesGateAsync()
    {
        try
        {
            if (_gate is { } gate)
                await gate();
            return true;
        }
        catch (IOException)
        {
            // The gate also shuts after a command whose commits were all replicated.
            return Exit is { Cause: not ExitCause.Stopped };
        }
    }

    async Task<T> PollAsync<T>(ValueTask<T> pending, Action interrupt)
    {
        var timer = system.Scheduler.Advanced.ScheduleOnceCancelable(PollMax, interrupt);
        var result = await pending;
        timer.Cancel(false);
        return result;
    }

    sealed class Dispatcher(ActorSystem system) : PipeScheduler
    {
        public override void Schedule(Action<object?> action, object? state) => system.Later(() => action(state));
    }
}
