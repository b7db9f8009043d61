namespace QuilActors.Actors.Net;

/// <summary>What a visitor's request occupies until its stream closes, so that visitors who stop reading cannot exhaust
/// the memory. Thread-safe.</summary>
/// <param name="shared">The budget for large responses to all visitors.</param>
sealed class VisitorRequestLease(InboundLimits own, InboundLimits shared)
{
    /// <summary>A response up to this size is sent even while others use up the budget.</summary>
    const int UnsharedBytes = 64 << 10;

    const int Released = -1;

    int _held;

    public bool TryHoldResponse(int bytes)
    {
        if (bytes <= UnsharedBytes)
            return true;
        if (!shared.TryHoldBytes(bytes))
            return false;
        if (Interlocked.CompareExchange(ref _held, bytes, 0) == 0)
            return true;
        shared.ReleaseBytes(bytes);
        return false;
    }

    public void Release()
    {
        var held = Interlocked.Exchange(ref _held, Released);
        if (held == Released)
            return;
        shared.ReleaseBytes(held);
        own.ReleaseVisit();
    }
}
