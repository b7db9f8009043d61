using System.Text;

namespace QuilActors.Sandbox;

/// <summary>A function's runtime in its sandbox, with its Runtime API, time limits and log.</summary>
sealed class FunctionProcess : IFunctionProcess
{
    public const int ApiPort = 9001;

    const int ConnectionsMax = 8;

    readonly RuntimeApi _api = new();
    readonly ISandboxedProcess _process;
    readonly IAsyncDisposable? _link;
    readonly FunctionOutput _output;
    readonly TimeProvider _time;

    /// <param name="link">Serves the AWS APIs in the sandbox, and is disposed of with it.</param>
    public FunctionProcess(ISandboxedProcess process, IAsyncDisposable? link, FunctionOutput output, TimeProvider time)
    {
        (_process, _link, _output, _time) = (process, link, output, time);
        Exited = ServeAsync();
    }

    public Task<ProcessExit> Exited { get; }

    public SandboxUsage Usage => _process.Usage;

    public async Task<GuestResult?> InitializeAsync()
        => await WithinAsync(IFunctionProcess.StartTimeMax, _api.Started, FunctionResults.StartTimedOut) is { } failure
            ? WithUsage(failure) : null;

    public async Task<GuestResult?> InvokeAsync(FunctionCall call, ReadOnlyMemory<byte> payload, TimeSpan limit)
    {
        _output.BeginCall();
        var invocation = _api.InvokeAsync(call, payload, (_time.GetUtcNow() + limit).ToUnixTimeMilliseconds());
        return await WithinAsync(limit, invocation, FunctionResults.TimedOut) is { } result ? WithUsage(result) : null;
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        await Exited;
        if (_link is not null)
            await _link.DisposeAsync();
    }

    async ValueTask<GuestResult?> WithinAsync(TimeSpan limit, Task<GuestResult?> work, Func<TimeSpan, GuestResult> late)
    {
        try
        {
            return await work.WaitAsync(limit, _time);
        }
        catch (TimeoutException)
        {
            _process.Kill();
            await Exited;
            return late(limit);
        }
    }

    GuestResult WithUsage(GuestResult result)
    {
        _process.DrainOutput();
        return result with { Log = _output.EndCall(), MemoryBytes = Usage.MemoryBytes };
    }

    async Task<ProcessExit> ServeAsync()
    {
        var connections = new List<Task>();
        while (await _process.AcceptAsync(ApiPort, CancellationToken.None) is { } stream)
        {
            connections.RemoveAll(static one => one.IsCompleted);
            if (connections.Count < ConnectionsMax)
                connections.Add(_api.ServeAsync(stream));
            else
                await stream.DisposeAsync();
        }
        var exit = await _process.Exited;
        _api.Close();
        // A result that was sent just before the exit still counts.
        await Task.WhenAll(connections);
        _api.OnExited(exit);
        return exit;
    }
}

/// <summary>Assigns an instance's output to its calls. The first call also gets that of the start. Thread-safe.
/// </summary>
/// <param name="betweenCalls">Receives the lines that belong to no call.</param>
sealed class FunctionOutput(Action<string> betweenCalls)
{
    readonly Lock _gate = new();
    GuestLog? _log = new();

    public void Add(string line)
    {
        lock (_gate)
        {
            if (_log is null)
                betweenCalls(line);
            else
                _log.Write(Encoding.UTF8.GetBytes(line + '\n'));
        }
    }

    public void BeginCall()
    {
        lock (_gate)
            _log ??= new();
    }

    public string EndCall()
    {
        lock (_gate)
        {
            (var text, _log) = (_log?.ToString() ?? "", null);
            return text;
        }
    }
}
