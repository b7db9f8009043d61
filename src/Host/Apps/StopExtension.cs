namespace QuilActors.Host.Apps;

/// <summary>Keeps a stopping node alive while it encrypts its working copies, since the time limit of a stop would
/// leave large ones in plain text.</summary>
sealed class StopExtension : IAsyncDisposable
{
    /// <summary><c>quil up</c> restarts its own time limit when a node logs this.</summary>
    public const string Notice = "the stop waits for the working copies of apps to be encrypted";

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2), DurationMax = TimeSpan.FromHours(1);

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
            warn($"{Notice}; killing the node leaves them in plain text");
        }, null, Interval, Interval);
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();
}
