using System.Security.Cryptography;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Backup;

/// <summary>File operations that creating, verifying and restoring a backup share.</summary>
static class BackupFiles
{
    /// <summary>A new file that only its owner can read. It has no buffer, so closing it cannot fail.</summary>
    public static FileStream Create(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new FileStream(path, options);
    }

    public static async Task<string> HashAsync(string path, CancellationToken cancel)
    {
        await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 18);
        return Convert.ToHexStringLower(await SHA256.HashDataAsync(file, cancel));
    }

    public static bool IsWithin(string path, string folder)
        => Path.GetRelativePath(folder, path) is var relative && !Path.IsPathRooted(relative)
            && relative.Split(Path.DirectorySeparatorChar)[0] != "..";

    /// <summary>Cleans up after a failure without hiding that failure.</summary>
    public static void TryDelete(string path, bool recursive)
    {
        try
        {
            if (Directory.Exists(path))
                Directory.Delete(path, recursive);
            else
                File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The leftovers lack the file that is written last, so they cannot be mistaken for a complete result.
        }
    }

    /// <summary>Whether an error says nothing about the content of the file that was read.</summary>
    public static bool IsReadFailure(Exception e)
        => e is IOException or UnauthorizedAccessException or IStoreFault { IsDamage: false };

    public static SetupException Unreadable(string path, Exception cause) => new(
        $"{path} could not be read: {cause.Message}", RecoveryException.UnreadHint, SetupFault.Unreadable);

    /// <exception cref="SetupException">The file could not be read.</exception>
    public static T Reading<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (IsReadFailure(e))
        {
            throw Unreadable(path, e);
        }
    }

    public static SetupException NoRoom(string target) => new($"the disk of {target} has too little free space",
        "free some space or choose another disk; nothing of this attempt was kept", SetupFault.DiskFull);

    /// <summary>Translates a disk or database error for the user; null for any other exception.</summary>
    public static SetupException? Explain(Exception e, string target) => e switch
    {
        JournalFullException or BlobStoreException { Fault: BlobFault.DiskFull } => NoRoom(target),
        IOException when FullDisk.Is(e) => NoRoom(target),
        JournalFaultException => StartErrors.Explain(e),
        IOException or UnauthorizedAccessException or BlobStoreException => new SetupException(
            e.Message, "check the path, its permissions and the disk; nothing of this attempt was kept"),
        _ => null,
    };
}
