using QuilActors.Storage.Blobs;

namespace QuilActors.Host;

static class DiskUsage
{
    /// <summary>The free bytes beyond the journal's reserve; negative if the reserve is in use.</summary>
    public static long SpareOf(string folder)
    {
        var (free, total) = Of(folder);
        return free - BlobFolder.ReserveOf(total);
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
