namespace QuilActors.Host.Apps;

/// <summary>Keeps a stopping node alive while it encrypts its working copies, since the time limit of a stop would
/// leave large ones in plain text.</summary>
sealed class StopExtension : IAsyncDisposable
{
    public const string Notice
        = "the stop waits for the working copies of apps to be encrypted; killing the node leaves them in plain text";

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2), DurationMax = TimeSpan.FromHours(1);

    /// <summary>How long a service manager should wait before it kills a stopping node.</summary>
    public static readonly int ServiceTimeoutSeconds = (int)DurationMax.TotalSeconds + 100;

    readonly ITimer _timer;

    /// <param name="extend">Restarts the time limit of the process.</param>
    public StopExtension(TimeProvider time, Action? extend, Action<string> warn)
    {
        var started = time.GetTimestamp();
        extend?.Invoke();
        _timer = time.CreateTimer(_ =>
        {
            if (time.GetElapsedTime(started) >= DurationMax)
                return;
            extend?.Invoke();
            warn(Notice);
        }, null, Interval, Interval);
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();
}
