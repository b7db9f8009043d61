using System.Runtime.InteropServices;

namespace QuilActors.Cli.Shell;

/// <summary>Handles termination signals. The first one cancels <see cref="Stop"/>; the process exits if the command has
/// not finished 30 s later.</summary>
sealed class StopSignals : IDisposable
{
    /// <summary>Passed by <c>quil up</c> to the nodes that it starts.</summary>
    public static readonly Option<bool> ExitWithParent = new("--exit-with-parent")
    { Description = "stop when standard input is closed", Hidden = true };

    /// <summary>The line on standard error by which such a node asks its parent for more time to stop.</summary>
    public const string ExtensionRequest = "extend-stop";

    static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(30);

    readonly CancellationTokenSource _stop = new();
    readonly List<PosixSignalRegistration> _registrations = [];
    readonly Timer _limit = new(_ => Environment.Exit(ExitCode.Interrupted));

    /// <param name="hasParent">True for a node started by <c>quil up</c>. A terminal sends SIGINT and SIGHUP to the
    /// whole process group; the node ignores them so that the parent can read its final status before stopping it.
    /// SIGTERM still applies.</param>
    public StopSignals(bool hasParent)
    {
        On(PosixSignal.SIGTERM, End);
        On(PosixSignal.SIGINT, hasParent ? () => { } : End);
        if (hasParent)
            On(PosixSignal.SIGHUP, () => { });
    }

    public CancellationToken Stop => _stop.Token;

    /// <summary>Restarts the time limit, if it is running.</summary>
    public void Extend()
    {
        if (_stop.IsCancellationRequested)
            _limit.Change(GracePeriod, Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        foreach (var registration in _registrations)
            registration.Dispose();
        _limit.Dispose();
        _stop.Dispose();
    }

    void On(PosixSignal signal, Action handle) => _registrations.Add(PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        handle();
    }));

    void End()
    {
        if (_stop.IsCancellationRequested)
            return;
        _limit.Change(GracePeriod, Timeout.InfiniteTimeSpan);
        _stop.Cancel();
    }
}
