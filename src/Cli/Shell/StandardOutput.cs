using Microsoft.Win32.SafeHandles;

namespace QuilActors.Cli.Shell;

static class StandardOutput
{
    const int Descriptor = 1, BrokenPipeErrno = 32;

    /// <summary>Unlike the console's own stream, this one fails once the reader of a pipe has gone.</summary>
    public static Stream Open()
    {
        if (OperatingSystem.IsWindows() || !Console.IsOutputRedirected)
            return Console.OpenStandardOutput();
        var stream = new FileStream(new SafeFileHandle(Descriptor, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        if (!stream.CanSeek)
            return stream;
        // A FileStream keeps an offset of its own, and would overwrite standard error in the same file.
        stream.Dispose();
        return Console.OpenStandardOutput();
    }

    public static bool IsBrokenPipe(IOException fault) => fault.HResult == BrokenPipeErrno;
}
