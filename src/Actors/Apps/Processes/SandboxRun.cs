using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The sandbox of an instance or a service, from its start to its end. Disposing it kills it.</summary>
sealed class SandboxRun(IInstanceLink link, ChangeSignal changes, Action<string> log) : IAsyncDisposable
{
    volatile ProcessExit? _exit;

    public IInstanceLink Link => link;

    /// <summary>Null while it runs.</summary>
    public ProcessExit? Exit => _exit;

    /// <param name="gate">The output gate, if the app has a database or a volume.</param>
    /// <param name="changes">Is notified of the exit.</param>
    public static async Task<SandboxRun> StartAsync(
        ProcessPorts ports, ProcessSpec spec, int port, Func<Task>? gate, ChangeSignal changes, RecentOutput output,
        Action<string> log)
    {
        spec = spec with
        {
            LineBytesMax = OutputLines.LogLineBytesMax,
            OnOutput = line =>
            {
                output.Add(line);
                log(ColorCodes.Remove(line));
            },
        };
        var link = await ports.Links.StartAsync(ports.Sandbox, spec, port, gate, Background.Stopping);
        var run = new SandboxRun(link, changes, log);
        Background.Run(run.AwaitExitAsync);
        return run;
    }

    /// <summary>Sends the stop signal, and waits for the exit.</summary>
    /// <param name="isAbandoned">Nothing that it still writes can be stored.</param>
    public async Task TerminateAsync(TimeSpan grace, Func<bool> isAbandoned)
    {
        if (IsOver())
            return;
        log("stopping");
        link.Process.Terminate();
        if (!await changes.UntilAsync(IsOver, grace))
            log($"killed, {grace.TotalSeconds} s after its stop signal");

        bool IsOver() => _exit is not null || isAbandoned();
    }

    public ValueTask DisposeAsync() => link.DisposeAsync();

    async Task AwaitExitAsync()
    {
        _exit = await link.Process.Exited;
        changes.Notify();
    }
}
