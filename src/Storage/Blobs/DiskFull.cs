namespace QuilActors.Storage.Blobs;

/// <summary>Recognises the operating system's out-of-space errors.</summary>
static class DiskFull
{
    const int Enospc = 28;
    const int Edquot = 122;
    const int WindowsDiskFull = unchecked((int)0x80070070);

    /// <summary>Whether an exception means a full disk, or a quota that is used up.</summary>
    public static bool Is(Exception exception)
    {
        ArgumentNullException.ThrowIfNull(exception);
        return exception is IOException && exception.HResult is Enospc or Edquot or WindowsDiskFull;
    }
}
