using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static QuilActors.Crypto.Linux.SystemCall;

namespace QuilActors.Crypto.Linux;

/// <summary>The terminal of standard input, which passes each key on unchanged from <see cref="Open"/> until it is
/// disposed.</summary>
sealed partial class RawTerminal : IDisposable
{
    const int Input = 0, Now = 0;

    // More than any libc needs for struct termios.
    readonly long[] _before = new long[32];

    /// <returns>Null if the input is no terminal of a Unix.</returns>
    public static RawTerminal? OfInput()
    {
        var terminal = new RawTerminal();
        return !OperatingSystem.IsWindows() && tcgetattr(Input, terminal._before) == 0 ? terminal : null;
    }

    /// <summary>For any terminal, but only on Linux.</summary>
    public static void Resize(SafeHandle terminal, int columns, int rows)
    {
        const uint setWindowSize = 0x5414;
        Check(ioctl(terminal, setWindowSize, [(ushort)rows, (ushort)columns, 0, 0]), "resize the terminal");
    }

    /// <summary>The stream of <c>Console</c> would edit and echo lines itself.</summary>
    public Stream Open()
    {
        long[] raw = [.. _before];
        cfmakeraw(raw);
        Check(tcsetattr(Input, Now, raw), "configure the terminal");
        return new FileStream(new SafeFileHandle(Input, ownsHandle: false), FileAccess.Read, bufferSize: 0);
    }

    public void Dispose() => _ = tcsetattr(Input, Now, _before);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int ioctl(SafeHandle terminal, nuint command, ReadOnlySpan<ushort> size);

    [LibraryImport(Library)]
    private static partial int tcgetattr(int descriptor, Span<long> settings);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int tcsetattr(int descriptor, int when, ReadOnlySpan<long> settings);

    [LibraryImport(Library)]
    private static partial void cfmakeraw(Span<long> settings);
}
