using QuilActors.Protocols.Files;

namespace QuilActors.Sandbox;

/// <summary>How much a sandbox may write outside volumes.</summary>
static class DiskLimits
{
    /// <summary>For an app's own code. An image has no fixed limit, but this much even on a nearly full disk.</summary>
    public const long DefaultBytes = 1 << 30;

    public const long Unlimited = 1L << 50;

    /// <summary>What an image's files leave free, so that volumes and uploads keep working.</summary>
    public static long HeadroomOf(long diskBytes) => DiskPolicy.ReserveOf(DiskUse.Pieces, diskBytes);

    /// <param name="earlierBytes">What it had written at the last measurement. It may keep that, since another program
    /// may have filled the disk.</param>
    public static long Now(long planned, long writtenBytes, long earlierBytes, (long Free, long Total) disk)
        => planned < Unlimited ? planned : Math.Clamp(
            Math.Max(earlierBytes, writtenBytes + disk.Free - HeadroomOf(disk.Total)), DefaultBytes, Unlimited);
}
