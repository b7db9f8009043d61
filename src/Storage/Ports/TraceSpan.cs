using System.Diagnostics;

namespace QuilActors.Storage.Ports;

/// <summary>A recorded span of a distributed trace. It never becomes <see cref="Activity.Current"/>, from which
/// libraries would copy the context into requests to third parties. Thread-safe.</summary>
/// <remarks>One message causes the next, and a request can start work that never ends. A trace is therefore limited in
/// depth, in size and in how long it continues below a span that has ended.</remarks>
sealed class TraceSpan : IDisposable
{
    public const string SourceName = "quil";
    public const int DepthMax = 64, SpansMax = 1_000;

    static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(30);
    static readonly ActivitySource Source = new(SourceName);
    static readonly AsyncLocal<TraceSpan?> Ambient = new();

    /// <summary>The span with which the trace entered this process.</summary>
    readonly TraceSpan _entry;
    int _descendants;

    TraceSpan(Activity activity, int depth, TraceSpan? entry)
        => (Activity, Depth, _entry) = (activity, depth, entry ?? this);

    public static bool IsEnabled => Source.HasListeners();

    /// <summary>The span of the calling task or of the message that an actor is handling.</summary>
    public static TraceSpan? Current
    {
        get => IsEnabled ? Ambient.Value : null;
        set
        {
            if (IsEnabled)
                Ambient.Value = value;
        }
    }

    public Activity Activity { get; }

    public int Depth { get; }

    /// <summary>Starts a trace, or continues that of another process. Null if it is not sampled.</summary>
    public static TraceSpan? Enter(string name, ActivityKind kind, ActivityContext parent, int parentDepth = 0)
        => Start(name, kind, parent, parentDepth + 1, null);

    /// <summary>Null if the trace has reached a limit.</summary>
    public TraceSpan? StartChild(string name, ActivityKind kind = ActivityKind.Internal)
    {
        var isLate = Activity.IsStopped && DateTime.UtcNow - Activity.StartTimeUtc > Activity.Duration + DelayMax;
        return isLate || _entry._descendants >= SpansMax || Interlocked.Increment(ref _entry._descendants) > SpansMax
            ? null : Start(name, kind, Activity.Context, Depth + 1, _entry);
    }

    public void Dispose()
    {
        var ambient = Activity.Current;
        Activity.Dispose();
        Activity.Current = ambient;
    }

    static TraceSpan? Start(string name, ActivityKind kind, ActivityContext parent, int depth, TraceSpan? entry)
    {
        if (depth > DepthMax)
            return null;
        // The web host's own activity would become the parent of a new trace.
        (var ambient, Activity.Current) = (Activity.Current, null);
        var activity = Source.StartActivity(name, kind, parent);
        Activity.Current = ambient;
        return activity is { Recorded: true } ? new(activity, depth, entry) : null;
    }
}
