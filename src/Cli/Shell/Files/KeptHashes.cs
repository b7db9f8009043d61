using System.Security.Cryptography;
using System.Text;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Shell;

/// <summary>Keeps <see cref="FileHashes"/> in the <see cref="UserCache"/> from one command to the next. Without the
/// cache, a command is only slower.</summary>
sealed class KeptHashes : IDisposable
{
    /// <summary>For all subjects together. The least recently used go first.</summary>
    const long FolderBytesMax = 256 << 20;

    const int FilesMax = 1_000;

    readonly string? _path;

    /// <param name="subject">Names the folder, and the use that its hashes have.</param>
    /// <param name="isClean">Starts without the hashes of earlier commands.</param>
    public KeptHashes(Func<string, string?> environment, string subject, bool isClean = false)
    {
        var name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(subject)));
        _path = UserCache.FolderOf(environment, "hashes") is { } folder ? Path.Join(folder, $"{name}.bin") : null;
        Hashes = (_path is null || isClean ? null : CacheFile.Read(_path, FileHashes.Read)) ?? new();
    }

    public FileHashes Hashes { get; }

    public void Dispose()
    {
        if (Path.GetDirectoryName(_path) is not { } folder || !UserCache.TryCreate(folder))
            return;
        try
        {
            CacheFile.Write(_path!, Hashes.Write);
            var (bytes, files) = (0L, new DirectoryInfo(folder).GetFiles("*.bin"));
            foreach (var (rank, file) in files.OrderByDescending(static one => one.LastWriteTimeUtc).Index())
            {
                if (((bytes += file.Length) > FolderBytesMax || rank >= FilesMax) && file.FullName != _path)
                    file.Delete();
            }
        }
        catch (Exception e) when (FileTree.IsFileError(e))
        {
            // The next command reads the files again.
        }
    }
}
