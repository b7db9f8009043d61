using System.Buffers;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace QuilActors.Crypto.Files;

/// <summary>Writes that bypass the page cache (O_DIRECT), on Linux. They still need a sync.</summary>
static unsafe partial class DirectIo
{
    const int Alignment = 4096, GetFlags = 3, SetFlags = 4;

    static int Direct => !OperatingSystem.IsLinux() ? 0 : RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 0x4000,
        Architecture.Arm64 => 0x10000,
        _ => 0,
    };

    /// <summary>Writes the data, and zeros up to the next multiple of 4 KiB.</summary>
    /// <param name="file">No other thread may use this handle meanwhile.</param>
    /// <returns>False if it failed, as at an unaligned offset or on a file system without direct I/O. An ordinary write
    /// then succeeds, or reports the cause.</returns>
    public static bool TryWrite(SafeFileHandle file, ReadOnlySpan<byte> data, long offset)
    {
        if (Direct == 0 || Control(file, GetFlags, 0) is not (>= 0 and var flags)
            || Control(file, SetFlags, flags | Direct) != 0)
            return false;
        var length = (data.Length + Alignment - 1) & -Alignment;
        var buffer = ArrayPool<byte>.Shared.Rent(length + Alignment);
        try
        {
            fixed (byte* start = buffer)
            {
                var aligned = buffer.AsSpan((int)(-(nint)start & (Alignment - 1)), length);
                data.CopyTo(aligned);
                aligned[data.Length..].Clear();
                return Write(file, aligned, length, offset) == length;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
            _ = Control(file, SetFlags, flags);
        }
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeFileHandle file, int command, int argument);

    [LibraryImport("libc", EntryPoint = "pwrite")]
    private static partial nint Write(SafeFileHandle file, ReadOnlySpan<byte> data, nint length, long offset);
}
