namespace QuilActors.Protocols.Stripes;

/// <summary>The rules for the pins of recovery points. They hold with several writers at once.</summary>
static class RecoveryPins
{
    const int KeptPoints = 2;

    /// <summary>At least one in so many recovery points is full, which frees deleted metadata.</summary>
    const ulong ChainMax = 48;

    public static ulong NextNumber(IReadOnlyList<StoragePin> pins, RecoveryHeader? newest)
        => pins.Select(static pin => pin.Number).Append(newest?.Point.Number ?? 0).Max() + 1;

    /// <summary>Whether a header is that of the newest completed recovery point of these members.</summary>
    public static bool IsCurrent(RecoveryHeader header, uint epoch, IReadOnlyList<StoragePin> pins)
        => header.Epoch == epoch && header.Point.Number == Kept(pins).FirstOrDefault();

    /// <summary>Whether these members made or restored a recovery point, and still keep it.</summary>
    public static bool IsPinned(RecoveryHeader header, StripeCatalog catalog)
        => catalog.Pins.Any(pin => pin.Number == header.Point.Number)
            && header.Last.Stripes.All(stripe => catalog.Find(stripe.Id) is not null);

    /// <summary>Whether the members have lost data that the header has, as after a wipe or a restore of their disks.
    /// </summary>
    /// <param name="pins">Read from a majority after the header was read.</param>
    public static bool IsAhead(RecoveryHeader header, uint epoch, IReadOnlyList<StoragePin> pins)
        => pins.Count == 0 || (header.Epoch == epoch && pins.All(pin => pin.Number < header.Point.Number));

    /// <summary>The pin of the previous recovery point, if the next may reuse its segments. Of two writers with one
    /// number, it is unknown which wrote the header.</summary>
    public static StoragePin? ToExtend(IReadOnlyList<StoragePin> pins, ulong previous, ulong next)
        => pins.Where(pin => pin.Number == previous).ToList() is [{ Completed: not null } only]
            && next - only.Oldest < ChainMax ? only : null;

    /// <summary>The pins of older recovery points and of overtaken attempts. Higher ones may be in progress.</summary>
    public static IEnumerable<StoragePin> Obsolete(IReadOnlyList<StoragePin> pins)
    {
        var kept = Kept(pins);
        return pins.Where(pin => pin.Number < kept.FirstOrDefault() && !kept.Contains(pin.Number));
    }

    /// <summary>The numbers of the recovery points that can be restored, newest first.</summary>
    public static List<ulong> Kept(IReadOnlyList<StoragePin> pins)
        => [.. pins.Where(static pin => pin.Completed is not null)
            .Select(static pin => pin.Number).Distinct().OrderDescending().Take(KeptPoints)];
}
