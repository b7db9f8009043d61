namespace QuilActors.Gateways.Files;

/// <summary>The blocks that a node's uploads may have in flight beyond their fixed limits, to fill a long link. Their
/// number follows the bandwidth-delay product, and all gateways share them. Thread-safe.</summary>
/// <param name="roundTrip">To the nearest majority.</param>
sealed class WriteWindow(Func<TimeSpan> roundTrip)
{
    /// <summary>With a gateway's own blocks, this stays below the bytes that a peer may be sent at once.</summary>
    public const int ExtraMax = 12;

    /// <summary>The measured rate is limited by the window itself, so the window must exceed the product to grow.
    /// </summary>
    const int Gain = 4;

    /// <summary>A full link lengthens the round trip. This limits the queue that the extra blocks add to 2 s.</summary>
    static readonly TimeSpan RoundTripMax = TimeSpan.FromMilliseconds(500);

    readonly Lock _lock = new();
    int _inFlight, _peak, _borrowed;
    volatile int _extra;

    public int Extra => _extra;

    public bool TryBorrow()
    {
        lock (_lock)
        {
            if (_borrowed >= _extra)
                return false;
            _borrowed++;
            return true;
        }
    }

    public void GiveBack()
    {
        lock (_lock)
            _borrowed--;
    }

    public void OnSent()
    {
        lock (_lock)
            _peak = ++_inFlight;
    }

    /// <param name="took">Null if the block failed.</param>
    public void OnAnswered(TimeSpan? took)
    {
        var delay = Math.Min(roundTrip().TotalSeconds, RoundTripMax.TotalSeconds);
        lock (_lock)
        {
            _inFlight--;
            // Little's law, with the number in flight at the last send, so that the end of an upload keeps the window.
            var blocksPerSecond = took is { Ticks: > 0 } time ? _peak / time.TotalSeconds : 0;
            _extra = (int)Math.Min(ExtraMax, Gain * blocksPerSecond * delay);
        }
    }
}
