using System.IO.Pipes;
using Microsoft.Win32.SafeHandles;

namespace QuilActors.Cli.Shell;

static class StandardOutput
{
    const int Descriptor = 1;

    /// <summary>Unlike the console's own stream, this one fails once the reader of a pipe has gone.</summary>
    public static Stream Open()
    {
        try
        {
            return OperatingSystem.IsWindows() ? Console.OpenStandardOutput()
                : new AnonymousPipeClientStream(PipeDirection.Out, new SafePipeHandle(Descriptor, ownsHandle: false));
        }
        catch (IOException)
        {
            // It is a file or a terminal.
            return Console.OpenStandardOutput();
        }
    }
}
