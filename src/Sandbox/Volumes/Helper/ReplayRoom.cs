using QuilActors.Protocols.Files;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Ends a replay before it takes the journal's reserve of the disk. A few bytes of log can make a whole block
/// dirty, and other copies grow at the same time, so no estimate is safe. It measures the disk instead.</summary>
sealed class ReplayRoom(VolumeStore store, Func<(long Free, long Total)> measure)
{
    /// <summary>It measures after this much growth. The margin is for that and one record, in several copies.</summary>
    const long StepBytes = 256 << 10, MarginBytes = 8 << 20;

    long _measuredAt = store.LocalBytes;

    /// <summary>Call this after each record.</summary>
    /// <exception cref="Refusal">The disk is full.</exception>
    public void Require()
    {
        _measuredAt = Math.Min(_measuredAt, store.LocalBytes);
        if (store.LocalBytes - _measuredAt < StepBytes)
            return;
        if (DiskPolicy.SpareBytes(DiskUse.NewData, measure()) <= 0)
            store.Extents.DropProvisional();
        _measuredAt = store.LocalBytes;
        var (free, total) = measure();
        var isSmallApp = store.LocalBytes <= Math.Min(DiskPolicy.SmallAppBytes, free);
        if (free - MarginBytes < DiskPolicy.ReserveOf(DiskUse.ExistingData, total) && !isSmallApp)
            throw new Refusal(Refusal.DiskFull, "the node's disk is full");
    }
}
