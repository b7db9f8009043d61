namespace QuilActors.Storage.Blobs;

/// <summary>Suspends deletions from a blob folder while another process backs it up. It is a file lock, so it ends with
/// that process and also binds a node that starts meanwhile. The periodic sweep deletes what was skipped.</summary>
static class DeletionHold
{
    const string FileName = "backup.hold";
    const int TriesMax = 10;

    /// <exception cref="IOException">Another backup holds it.</exception>
    public static async Task<IDisposable> TakeAsync(string root, CancellationToken cancel)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                return File.OpenHandle(Path.Combine(root, FileName), FileMode.OpenOrCreate, FileAccess.ReadWrite,
                    FileShare.None, FileOptions.DeleteOnClose);
            }
            catch (IOException) when (tries < TriesMax)
            {
                // The node locks the file for a moment when it checks for a hold.
                await Task.Delay(TimeSpan.FromMilliseconds(20), cancel);
            }
        }
    }

    public static bool IsHeld(string root)
    {
        var path = Path.Combine(root, FileName);
        try
        {
            if (File.Exists(path))
                File.OpenHandle(path).Dispose();
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is not FileNotFoundException;
        }
    }
}
