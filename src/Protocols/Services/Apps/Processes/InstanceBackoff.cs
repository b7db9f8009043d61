using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Counts an instance's failures in a row, and doubles the pause before each restart.</summary>
sealed class InstanceBackoff
{
    /// <summary>An instance that has been ready for this long has recovered.</summary>
    public static readonly TimeSpan SteadyAfter = TimeSpan.FromSeconds(30);

    public const string CrashLoop = "CrashLoop";

    const int CrashLoopFailures = 3;

    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));

    int _failures;

    public TimeSpan Pause => Pauses.At(_failures - 1);

    public static bool IsCrashLoop(InstanceStatus status) => CodeOf(status.Error) == CrashLoop;

    /// <summary>An instance's error is stored as its code, a colon and a message.</summary>
    public static string? CodeOf(string? error)
        => error?.Split(':', 2) is [var code, _] && code.All(char.IsAsciiLetter) ? code : null;

    /// <returns>The error to report.</returns>
    public string OnFailure(string error) => ++_failures < CrashLoopFailures ? error
        : $"{CrashLoop}: {_failures} failures in a row, the last with {error}";

    public void Reset() => _failures = 0;
}
