using QuilActors.Crypto.Files;

namespace QuilActors.Storage.Blobs;

/// <summary>Tells an index whether a pack or segment is still the file that it describes.</summary>
/// <param name="Modified">In ticks of UTC.</param>
readonly record struct FileVersion(ulong Identity, long Length, long Modified)
{
    /// <returns>The default if there is no such file.</returns>
    public static FileVersion Of(string path) => new FileInfo(path) is { Exists: true } file
        ? new FileVersion(FileIdentity.Of(path), file.Length, file.LastWriteTimeUtc.Ticks)
        : default;
}
