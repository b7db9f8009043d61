using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A node's requests of one app since its start.</summary>
/// <param name="Unlogged">Those that were over the limits of lines.</param>
/// <param name="Paths">The slowest of the current period and the one before.</param>
sealed record RequestTotals(DurationBuckets Latency, DurationBuckets Wait, long Unlogged, PathSummary[] Paths);

/// <summary>Counts every request of one app on one node, and decides which of them get a line. Ordinary, slow and
/// failed requests each have a rate. Beyond it, a request still gets a line if it is the slowest of the period so far,
/// or the first problem of its kind. An ordinary request allocates nothing. Not thread-safe.</summary>
/// <param name="isLogged">If false, there are neither lines nor paths.</param>
sealed class RequestTally(bool isLogged)
{
    public const int LinesPerSecond = 500, LinesAtOnce = 10_000, ProblemsPerSecond = 50, ProblemsAtOnce = 5_000;

    const int ProblemKindsMax = 256;

    readonly TokenBucket _ordinary = new(LinesPerSecond, LinesAtOnce);
    readonly TokenBucket _slow = new(ProblemsPerSecond, ProblemsAtOnce);
    readonly TokenBucket _failed = new(ProblemsPerSecond, ProblemsAtOnce);
    readonly DurationBuckets _latency = new(), _wait = new();

    /// <summary>The requests without a line that no note has mentioned, by <see cref="LogPart"/>.</summary>
    readonly long[] _unnoted = new long[(int)LogPart.Problems + 1];

    Period? _period;
    RequestSummary? _previous;
    long _unlogged;

    /// <param name="now">A monotonic time.</param>
    /// <returns>The part of the log that takes its line; null if it gets none.</returns>
    public LogPart? Add(in EndedRequest request, TimeSpan now)
    {
        var (period, latency) = (_period ??= new(), Microseconds(request.Latency));
        var bucket = RequestSummary.BucketOf(latency);
        var isRecord = bucket > RequestSummary.BucketOf(period.LatencyMax);
        period.Buckets[bucket]++;
        period.Failed += request.IsFailed ? 1 : 0;
        period.Wait += Microseconds(request.Wait);
        period.LatencyMax = Math.Max(period.LatencyMax, latency);
        _latency.Add(request.Latency);
        _wait.Add(request.Wait);
        if (!isLogged)
            return null;
        var part = request.IsFailed || request.IsSlow ? LogPart.Problems : LogPart.Requests;
        var pattern = PathTally.PatternOf(request, stackalloc char[PathTally.PatternCharsMax]);
        // Scanners ask for any number of paths that the app does not have.
        if (part == LogPart.Problems || request.Status < 400)
            period.Paths.Add(pattern, request.IsFailed, latency);
        var isFirst = part == LogPart.Problems && period.Problems.Count < ProblemKindsMax
            && period.Problems.Add((new(pattern), request.Status, long.Log2((long)request.Latency.TotalSeconds * 2)));
        if ((request.IsFailed ? _failed : request.IsSlow ? _slow : _ordinary).TryTake(1, now) || isFirst || isRecord)
            return part;
        _unnoted[(int)part]++;
        _unlogged++;
        return null;
    }

    /// <summary>A line that counts the requests which have got none since the last call; null if there were none.
    /// </summary>
    public string? TakeNote(LogPart part)
    {
        (var count, _unnoted[(int)part]) = (_unnoted[(int)part], 0);
        var (kind, rate) = part == LogPart.Problems ? ("slow or failed ", ProblemsPerSecond) : ("", LinesPerSecond);
        return count == 0 ? null
            : $"{RequestLine.Prefix}{count} more {kind}requests have no line: over {rate} came in a second";
    }

    /// <summary>The current period; null if it has no request.</summary>
    public RequestSummary? Summarize(long minute) => _period is not { } period ? null : new(
        minute, period.Failed, period.Wait, period.LatencyMax,
        period.Buckets[..(RequestSummary.BucketOf(period.LatencyMax) + 1)], period.Paths.Slowest());

    /// <inheritdoc cref="Summarize"/>
    public RequestSummary? EndPeriod(long minute)
    {
        (_previous, _period) = (Summarize(minute), null);
        return _previous;
    }

    public RequestTotals Totals() => new(_latency.Copy(), _wait.Copy(), _unlogged,
        RequestSummary.Sum(0, [.. new[] { _previous, Summarize(0) }.OfType<RequestSummary>()]).Paths);

    static long Microseconds(TimeSpan span) => Math.Max(0, span.Ticks / TimeSpan.TicksPerMicrosecond);

    sealed class Period
    {
        public long[] Buckets { get; } = new long[RequestSummary.BucketsMax];

        public PathTally Paths { get; } = new();

        /// <summary>The kinds so far. The magnitude tells a request of 30 s from a flood of those of 1 s.</summary>
        public HashSet<(string Pattern, int Status, long Magnitude)> Problems { get; } = [];

        public long Failed { get; set; }

        public long Wait { get; set; }

        public long LatencyMax { get; set; }
    }
}
