namespace QuilActors.Actors.Shards;

/// <summary>Deletes a shard's obsolete events, one step at a time, and resumes after a failure.</summary>
/// <param name="findFirst">Looks up the oldest stored event. <see cref="OnFirst"/> or <see cref="OnFailed"/> follows.
/// </param>
/// <param name="deleteTo">Starts a deletion, with the same answers.</param>
sealed class JournalTrimmer(Action findFirst, Action<long> deleteTo)
{
    /// <summary>Events deleted at once, so that others are journalled in between.</summary>
    const int StepEvents = 256;

    const int RetryFrames = 16;

    long? _first;
    int _pausedFrames;
    bool _isBusy;

    /// <summary>Takes the next step, if one is due.</summary>
    /// <param name="last">The newest obsolete event; 0 for none.</param>
    public void TrimTo(long last)
    {
        if (_isBusy || _pausedFrames > 0 || last < (_first ?? 1))
            return;
        _isBusy = true;
        if (_first is { } first)
            deleteTo(Math.Min(last, first + StepEvents - 1));
        else
            findFirst();
    }

    /// <summary>The journal has no event before this one.</summary>
    public void OnFirst(long number) => (_first, _isBusy) = (number, false);

    public void OnFailed() => (_pausedFrames, _isBusy) = (RetryFrames, false);

    public void OnFrame() => _pausedFrames = Math.Max(0, _pausedFrames - 1);
}
