namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides from the results of calls whether the runner keeps failing. A guest's own errors do not count.
/// </summary>
sealed class RunnerHealth
{
    const int FailuresMin = 3;

    /// <summary>One crash fails many calls. Only a call that starts this long after it counts as another.</summary>
    static readonly TimeSpan Spacing = TimeSpan.FromSeconds(1);

    /// <summary>The time without failures after which they are forgotten, with and without a working call.</summary>
    static readonly TimeSpan Recovery = TimeSpan.FromSeconds(30), Expiry = TimeSpan.FromMinutes(10);

    int _failures;
    TimeSpan _lastFailure;
    string _cause = "";

    public void OnResult(GuestResult result, TimeSpan started, TimeSpan now)
    {
        var hasFailed = result.Outcome is CallOutcome.RunnerLost or CallOutcome.Unavailable;
        if (now - _lastFailure >= (hasFailed ? Expiry : Recovery))
            _failures = 0;
        if (hasFailed && (_failures == 0 || started - _lastFailure >= Spacing))
            (_failures, _lastFailure, _cause) = (_failures + 1, now, result.Detail.Split('\n')[0]);
    }

    /// <returns>Null if the runner is healthy.</returns>
    public string? Problem(TimeSpan now) => _failures >= FailuresMin && now - _lastFailure < Expiry
        ? $"this node has failed to run apps {_failures} times: {AppLogEntry.Escape(_cause)}" : null;
}
