namespace QuilActors.Sandbox;

/// <summary>Decides when an unpacked archive is verified: in slices while it is in use, and as a whole before a start
/// that follows repeated failures. Times are monotonic. Thread-safe.</summary>
sealed class CheckSchedule(TimeSpan created)
{
    /// <summary>A node verifies at most this much in each interval.</summary>
    public const long StepBytes = 8 << 20;

    public static readonly TimeSpan StepInterval = TimeSpan.FromSeconds(2), RestMin = TimeSpan.FromSeconds(30);

    /// <summary>The rest after a pass is as long as a pass at this rate.</summary>
    const double RestBytesPerSecond = 256 << 10;

    /// <summary>An app that keeps failing spends at most a twentieth of the time on checks.</summary>
    const int FailuresMax = 2, RestPerFullCheck = 20;

    readonly Lock _gate = new();
    TimeSpan _fullCheckFrom;
    long _passCost;
    int _failures;

    /// <summary>When the present or next pass is to begin.</summary>
    public TimeSpan Due { get; private set; } = created + RestMin;

    /// <summary>Where its next slice begins.</summary>
    public long Next { get; private set; }

    public void OnSlice(TreeChecked slice, TimeSpan now)
    {
        lock (_gate)
        {
            (Next, _passCost) = (slice.Next, _passCost + slice.Cost);
            if (Next == 0)
                (Due, _passCost) = (now + RestMin + TimeSpan.FromSeconds(_passCost / RestBytesPerSecond), 0);
        }
    }

    public void OnFailure()
    {
        lock (_gate)
            _failures++;
    }

    public bool WantsFullCheck(TimeSpan now)
    {
        lock (_gate)
            return _failures >= FailuresMax && now >= _fullCheckFrom;
    }

    public void OnFullCheck(TimeSpan began, TimeSpan now)
    {
        lock (_gate)
            (_failures, _fullCheckFrom) = (0, now + ((now - began) * RestPerFullCheck));
    }
}
