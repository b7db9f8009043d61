using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>A simulated sandbox, as the node and its <see cref="SimProgram"/> see it. It runs on its node's clock, and
/// dies with that node.</summary>
sealed class SimInstance(SimNode node, ActorSystem system, ProcessSpec spec, Func<Task>? gate)
    : ISandboxedProcess, IInstanceLink
{
    const int Terminated = 143, Killed = 137;

    readonly TaskCompletionSource<ProcessExit> _exit = new();
    Func<string, Task<string>>? _handler;
    bool _hasEnded;

    public SimNode Node => node;

    public ProcessSpec Spec => spec;

    /// <summary>The last argument, which for a shell is the command line.</summary>
    public string Command => spec.Command[^1];

    public string Version => spec.Environment["QUIL_VERSION"];

    public bool IsRunning => !_hasEnded && node.System == system;

    public bool IsHealthy { get; set; } = true;

    /// <summary>Of its answer to a rollout's first request; null if it gives none.</summary>
    public int? Status { get; set; } = 200;

    /// <summary>The files that it has outside its volumes.</summary>
    public List<WrittenFolder> Written { get; } = [];

    public bool IgnoresTerminate { get; set; }

    public Task<ProcessExit> Exited => _exit.Task;

    public SandboxUsage Usage { get; set; } = new(MemoryBytes: 1 << 20);

    public ISandboxedProcess Process => this;

    /// <summary>Answers requests until the process is ended from outside.</summary>
    /// <param name="handler">Null for a process that does not listen.</param>
    public Task<int> ServeAsync(Func<string, Task<string>>? handler)
    {
        _handler = handler;
        return new TaskCompletionSource<int>().Task;
    }

    /// <exception cref="IOException">The process has ended meanwhile.</exception>
    public async Task SleepAsync(double seconds)
    {
        var over = new TaskCompletionSource();
        system.Scheduler.Advanced.ScheduleOnce(TimeSpan.FromSeconds(seconds), () => system.Later(over.SetResult));
        await over.Task;
        RequireRunning();
    }

    /// <summary>Handles a request, and passes the response through the output gate.</summary>
    /// <exception cref="IOException">The process ended first, or the gate is shut.</exception>
    public async Task<string> RespondAsync(string request)
    {
        var response = await HandleAsync(request);
        if (gate is not null)
            await gate();
        return response;
    }

    /// <summary>A request from within its stack's network, which passes no gate.</summary>
    public Task<string> HandleAsync(string request)
    {
        RequireRunning();
        return (_handler ?? throw new IOException("connection refused"))(request);
    }

    public async Task RunAsync(SimProgram program)
    {
        try
        {
            await SleepAsync(0.01);
            Exit(await program(this));
        }
        catch (Exception fault)
        {
            if (IsRunning)
                spec.OnOutput(fault.Message);
            Exit(1);
        }
    }

    public void Exit(int code, ExitCause cause = ExitCause.Exited)
    {
        if (IsRunning)
            system.Later(() => _exit.SetResult(new(cause, code, $"exited with code {code}")));
        _hasEnded = true;
    }

    public Task<string?> ProbeAsync(string? path, string? host, CancellationToken cancel) => Task.FromResult(
        _handler is null || !IsRunning ? "nothing listens"
            : path is null || IsHealthy ? null : $"GET {path} returned 500");

    public Task<int?> AskStatusAsync(string? origin, CancellationToken cancel)
        => Task.FromResult(_handler is null || !IsRunning ? null : Status);

    public void Terminate()
    {
        if (!IgnoresTerminate)
            Exit(Terminated, ExitCause.Stopped);
    }

    public void Kill() => Exit(Killed, ExitCause.Stopped);

    public ValueTask DisposeAsync()
    {
        Kill();
        return default;
    }

    public Task<Stream?> ConnectAsync(int port, CancellationToken cancel)
        => Task.FromResult(_handler is null || !IsRunning ? null : Stream.Null);

    public Task<Stream?> AcceptAsync(int port, CancellationToken cancel) => Task.FromResult<Stream?>(null);

    public Task<IReadOnlyList<WrittenFolder>> FindWrittenAsync(IReadOnlyList<string> ignored)
        => Task.FromResult<IReadOnlyList<WrittenFolder>>(
            Written.FindAll(folder => !VolumeFolders.Covers(ignored, folder.Path)));

    public void DrainOutput()
    {
    }

    void RequireRunning()
    {
        if (!IsRunning)
            throw new IOException("the process has ended");
    }
}
