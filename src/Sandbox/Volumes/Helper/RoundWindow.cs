namespace QuilActors.Sandbox.Volumes;

/// <summary>How many bytes of records may wait for the next round before their writers do. A large batch keeps several
/// objects in flight, but delays all of the app's output, so the window follows the rate of the rounds.</summary>
sealed class RoundWindow
{
    public const int BytesMin = 1 << 20, BytesMax = RecordQueue.MemoryBytes;

    static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(1);

    (long Bytes, TimeSpan At) _last;

    /// <summary>It outlasts a bulk write, so that the next one is fast from its second round on.</summary>
    long _bulkBytes = RecordChunk.FullBytes;

    public long Bytes { get; private set; } = BytesMin;

    /// <summary>Call this when a round takes its records, and so the previous one has ended.</summary>
    /// <param name="hasOutput">Whether output waits for this round, or another app of the node is answering.</param>
    public void OnRound(long bytes, TimeSpan now, bool hasOutput)
    {
        if (_last.Bytes > BytesMin && bytes > BytesMin && now > _last.At && !hasOutput)
            _bulkBytes = (long)Math.Clamp(_last.Bytes * (RoundTime / (now - _last.At)), BytesMin, BytesMax);
        Bytes = hasOutput ? BytesMin : bytes > BytesMin ? _bulkBytes : Bytes;
        _last = (hasOutput ? 0 : bytes, now);
    }
}
