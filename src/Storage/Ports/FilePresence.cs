namespace QuilActors.Storage.Ports;

static class FilePresence
{
    /// <summary>Unlike <see cref="File.Exists"/>, this throws if the disk fails or denies access.</summary>
    /// <remarks>A path that does not exist has all attributes.</remarks>
    public static bool Exists(string path) => !new FileInfo(path).Attributes.HasFlag(FileAttributes.Directory);
}
