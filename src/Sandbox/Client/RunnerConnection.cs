using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>The node's end of a connection. It carries one request at a time, so a guest can reach only the host of its
/// own call. Methods throw <see cref="IOException"/> if the runner is lost.</summary>
sealed class RunnerConnection(FrameChannel channel) : IDisposable
{
    const long NoDeadline = long.MaxValue;

    long _deadline = NoDeadline;
    int _overdueChecks;

    /// <summary>Whether the runner may have received the current call.</summary>
    public bool HasSentCall { get; private set; }

    /// <summary>It loads a command, which can take minutes, and is not overdue.</summary>
    public bool IsCompiling { get => field && _overdueChecks == 0; private set; }

    public long IdleSince { get; set; }

    /// <summary>Returns how many checks in a row have found that the runner owes a frame past the deadline.</summary>
    public int CheckOverdue()
        => _overdueChecks = Stopwatch.GetTimestamp() > Volatile.Read(ref _deadline) ? _overdueChecks + 1 : 0;

    /// <exception cref="Refusal">The program cannot be loaded.</exception>
    public async Task<LoadedProgram> LoadAsync(ProgramSource source)
    {
        (_deadline, IsCompiling) = (After(2 * Compiler.TimeMax), source.IsCommand);
        await channel.Write(source).SendAsync();
        var frame = await channel.ReceiveAsync();
        return frame.Kind == FrameKind.Refused ? throw frame.ReadRefusal() : frame.ReadLoaded();
    }

    /// <summary>Returns null if the program is not loaded.</summary>
    public async Task<GuestResult?> RunAsync(
        CallRequest request, IGuestHost? host, TimeSpan grace, CancellationToken cancel)
    {
        (_deadline, _overdueChecks, HasSentCall) = (After(request.Limits.Time + grace), 0, false);
        await channel.Write(request).SendAsync();
        HasSentCall = true;
        var frame = await channel.ReceiveAsync(cancel);
        if (host is not null && NeedsHost(frame))
            frame = await ServeUntilDeadlineAsync(frame, host);
        _deadline = NoDeadline;
        return frame.Kind == FrameKind.NotLoaded ? null : frame.ReadResult();
    }

    /// <inheritdoc cref="FrameChannel.Abort"/>
    public void Abort() => channel.Abort();

    public void Dispose() => channel.Dispose();

    static long After(TimeSpan time) => Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);

    static bool NeedsHost(Frame frame) => frame.Kind is FrameKind.HostCall or FrameKind.EarlyOutput;

    /// <summary>Returns the frame that ends the call.</summary>
    async Task<Frame> ServeUntilDeadlineAsync(Frame frame, IGuestHost host)
    {
        var left = Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), _deadline);
        using var timeout = new CancellationTokenSource(left > TimeSpan.Zero ? left : TimeSpan.Zero);
        try
        {
            return await ServeGuestAsync(frame, host, timeout.Token);
        }
        finally
        {
            // Ends what a host call has left running.
            await timeout.CancelAsync();
        }
    }

    async Task<Frame> ServeGuestAsync(Frame frame, IGuestHost host, CancellationToken timeout)
    {
        for (; NeedsHost(frame); frame = await channel.ReceiveAsync(CancellationToken.None))
        {
            if (frame.Kind == FrameKind.EarlyOutput)
                host.OnEarlyOutput(new(frame.Payload));
            else if (await AskAsync(host, new(frame.Payload), timeout) is { } response)
                await channel.Write(response).SendAsync();
            else
                await channel.Write(FrameKind.DeadlinePassed).SendAsync();
        }
        return frame;
    }

    /// <summary>Returns null at the deadline, even if the host ignores it.</summary>
    async Task<HostResponse?> AskAsync(IGuestHost host, GuestMessage request, CancellationToken timeout)
    {
        // The runner is not at fault for the time that the node takes.
        var deadline = Interlocked.Exchange(ref _deadline, NoDeadline);
        try
        {
            timeout.ThrowIfCancellationRequested();
            var response = await host.AskAsync(request, timeout).WaitAsync(timeout);
            return timeout.IsCancellationRequested ? null : response;
        }
        catch (Exception fault)
        {
            return timeout.IsCancellationRequested
                ? null
                : new(GuestMessage.Error(Refusal.Failed, $"the host call failed with {fault.GetType().Name}"), 0);
        }
        finally
        {
            _deadline = deadline;
        }
    }
}
