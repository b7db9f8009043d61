using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static QuilActors.Crypto.Linux.SystemCall;

namespace QuilActors.Crypto.Linux;

/// <summary>Creates pseudo-terminals. Neither end is inherited, or becomes the caller's controlling terminal.</summary>
static partial class PseudoTerminal
{
    /// <param name="multiplexer">The path of <c>ptmx</c> in the file system that gets the terminal.</param>
    public static (SafeFileHandle Master, SafeFileHandle Slave) Open(string multiplexer)
    {
        const uint setLock = 0x4004_5431, openPeer = 0x5441;
        const int readWrite = 2, notControlling = 0x100, closeOnExec = 0x80000;
        var master = File.OpenHandle(multiplexer, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        try
        {
            Check(ioctl(master, setLock, [0]), "unlock a terminal");
            var slave = Check(ioctl(master, openPeer, readWrite | notControlling | closeOnExec), "open a terminal");
            return (master, new(slave, ownsHandle: true));
        }
        catch
        {
            master.Dispose();
            throw;
        }
    }

    [LibraryImport(Library, SetLastError = true)]
    private static partial int ioctl(SafeHandle terminal, nuint command, ReadOnlySpan<int> value);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int ioctl(SafeHandle terminal, nuint command, nint flags);
}
