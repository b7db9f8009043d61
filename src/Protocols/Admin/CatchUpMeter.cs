namespace QuilActors.Protocols.Admin;

/// <summary>How far a member that lags has got. The default describes one that does not.</summary>
/// <param name="BytesLeft">Of blocks. Deleted blocks that the member still stores make it too low.</param>
/// <param name="Percent">The share of all blocks' bytes that it stores.</param>
/// <param name="TimeLeft">At the recent rate; null without progress.</param>
readonly record struct CatchUpProgress(long BytesLeft, int Percent, TimeSpan? TimeLeft)
{
    /// <summary>To follow a statement of the lag.</summary>
    public string Text
        => (BytesLeft > 0 ? $"; it has {Percent} % of the blocks, with {((BytesLeft - 1) >> 20) + 1} MiB to copy" : "")
            + (TimeLeft is { } time ? $"; about {TextOf(time)} left" : "");

    public static string TextOf(TimeSpan time) => time.TotalMinutes < 2 ? $"{(long)time.TotalSeconds} s"
        : time.TotalHours < 2 ? $"{(long)time.TotalMinutes} min"
        : time.TotalDays < 2 ? $"{(long)time.TotalHours} h" : $"{(long)time.TotalDays} days";
}

/// <summary>Estimates the rest of a catch-up. It goes by bytes while blocks are missing, because a snapshot arrives
/// only after all its blocks, and otherwise by batches.</summary>
sealed class CatchUpMeter
{
    static readonly TimeSpan Window = TimeSpan.FromMinutes(10), TimeLeftMax = TimeSpan.FromDays(1000);

    readonly Queue<(TimeSpan At, long Bytes, long Batches)> _samples = new();

    public CatchUpProgress Progress { get; private set; }

    /// <param name="stored">The bytes of this member's blocks.</param>
    /// <param name="committed">The bytes of the blocks in the shards' entries on the chain.</param>
    public void Measure(long batchesBehind, long stored, long committed, TimeSpan now)
    {
        while (_samples.Count > 1 && now - _samples.Peek().At > Window)
            _samples.Dequeue();
        _samples.Enqueue((now, stored, batchesBehind));
        var first = _samples.Peek();
        Progress = stored < committed
            ? new(committed - stored, (int)(100 * stored / committed),
                TimeFor(committed - stored, done: stored - first.Bytes))
            : new(0, 100, TimeFor(batchesBehind, done: first.Batches - batchesBehind));

        TimeSpan? TimeFor(long left, long done) => done <= 0 ? null : TimeSpan.FromSeconds(
            Math.Min(Math.Ceiling((now - first.At).TotalSeconds * left / done), TimeLeftMax.TotalSeconds));
    }

    public void OnCaughtUp()
    {
        _samples.Clear();
        Progress = default;
    }
}
