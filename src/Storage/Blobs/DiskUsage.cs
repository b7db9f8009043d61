using QuilActors.Protocols.Files;

namespace QuilActors.Storage.Blobs;

/// <summary>Measures disks for the <see cref="DiskPolicy"/>.</summary>
static class DiskUsage
{
    /// <summary>The bytes that a use may still take on a folder's disk; negative if it is past its limit.</summary>
    public static long SpareOf(string folder, DiskUse use = DiskUse.NewData) => DiskPolicy.SpareBytes(use, Of(folder));

    /// <summary>Bytes of the disk on which a folder is, or would be created.</summary>
    public static (long Free, long Total) OfNearest(string folder)
        => Directory.Exists(folder) || Directory.GetParent(folder) is not { } parent
            ? Of(folder) : OfNearest(parent.FullName);

    /// <summary>Whether two folders draw on the same free space, as subvolumes do although their devices differ.
    /// </summary>
    public static bool ShareSpace(string first, string second)
    {
        var (one, other) = (OfNearest(first), OfNearest(second));
        return one.Total == other.Total && Math.Abs(one.Free - other.Free) < DiskPolicy.ReserveBytes;
    }

    /// <summary>Bytes of the disk that holds a folder. One that is gone or cannot be read has no free space.</summary>
    public static (long Free, long Total) Of(string folder)
    {
        try
        {
            var drive = new DriveInfo(Path.GetFullPath(folder));
            return (drive.AvailableFreeSpace, drive.TotalSize);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return (0, 1);
        }
    }
}
