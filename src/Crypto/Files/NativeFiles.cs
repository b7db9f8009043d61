using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace QuilActors.Crypto.Files;

/// <summary>File operations that .NET does not offer.</summary>
static partial class NativeFiles
{
    const int NoSuchFile = 2, Interrupted = 4, AccessDenied = 13;

    static int ReadOnlyCloseOnExec => OperatingSystem.IsLinux() ? 0x80000 : OperatingSystem.IsMacOS() ? 0x1000000 : 0;

    /// <summary>Makes the creation or renaming of a file or directory durable by syncing the directory that holds it.
    /// Does nothing on Windows, or where that directory is not readable.</summary>
    public static void SyncName(string path)
    {
        if (OperatingSystem.IsWindows() || Path.GetDirectoryName(Path.GetFullPath(path)) is not { } parent)
            return;
        try
        {
            using var directory = OpenUnlocked(parent);
            RandomAccess.FlushToDisk(directory);
        }
        catch (UnauthorizedAccessException)
        {
            // The file system commits the name on its own schedule.
        }
    }

    /// <summary>Opens a file for reading without the advisory lock that .NET takes on Unix, so that it neither waits
    /// for nor disturbs the process that owns the file.</summary>
    public static SafeFileHandle OpenUnlocked(string path)
    {
        if (OperatingSystem.IsWindows())
            return File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        int error;
        do
        {
            var descriptor = Open(path, ReadOnlyCloseOnExec);
            if (descriptor >= 0)
                return new SafeFileHandle(descriptor, ownsHandle: true);
            error = Marshal.GetLastPInvokeError();
        }
        while (error == Interrupted);
        var message = $"{path}: {Marshal.GetPInvokeErrorMessage(error)}";
        throw error switch
        {
            NoSuchFile => new FileNotFoundException(message, path),
            AccessDenied => new UnauthorizedAccessException(message),
            _ => new IOException(message, error),
        };
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);
}
