using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Connects a command's terminal to the sandbox's pipes. An instance receives the one that runc creates inside
/// a container.</summary>
sealed class TerminalRelay : IDisposable
{
    const byte EndOfInput = 4;

    readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    public TerminalRelay(string socketPath)
    {
        _listener.Bind(new UnixDomainSocketEndPoint(socketPath));
        _listener.Listen();
    }

    /// <summary>Creates the terminal of a command that runc does not start. The caller may then close its pipes.
    /// </summary>
    /// <param name="isIsolated">Whether the calling thread has a mount namespace of its own.</param>
    /// <returns>The command's end.</returns>
    public static SafeFileHandle Create(TerminalSize size, SafeHandle input, SafeHandle output, bool isIsolated)
    {
        if (isIsolated)
            ThreadNamespaces.MountTerminals("/dev/pts");
        var (master, slave) = PseudoTerminal.Open(isIsolated ? "/dev/pts/ptmx" : "/dev/ptmx");
        using (master)
        {
            RawTerminal.Resize(master, size.Columns, size.Rows);
            Connect(master, input, output);
        }
        return slave;
    }

    /// <summary>Call this after runc has succeeded. The caller may then close its pipes.</summary>
    public void Begin(SafeHandle input, SafeHandle output)
    {
        using var runc = _listener.Accept();
        Descriptors.Receive(runc.SafeHandle, new byte[256], out var passed);
        using var terminal = passed.Single();
        Connect(terminal, input, output);
    }

    public void Dispose() => _listener.Dispose();

    static void Connect(SafeHandle terminal, SafeHandle input, SafeHandle output)
    {
        Copy(input, terminal, isInput: true);
        Copy(terminal, output, isInput: false);
    }

    static void Copy(SafeHandle from, SafeHandle to, bool isInput)
    {
        SafeFileHandle source = Descriptors.Duplicate(from), target = Descriptors.Duplicate(to);
        new Thread(Run) { Name = "terminal", IsBackground = true }.Start();

        void Run()
        {
            try
            {
                using var reader = new FileStream(source, FileAccess.Read, bufferSize: 0);
                using var writer = new FileStream(target, FileAccess.Write, bufferSize: 0);
                var keys = new TerminalInput(size => RawTerminal.Resize(target, size.Columns, size.Rows));
                var buffer = new byte[4_096];
                while (reader.Read(buffer) is > 0 and var count)
                    writer.Write(isInput ? keys.Decode(buffer[..count]) : buffer.AsSpan(0, count));
                if (isInput)
                    writer.WriteByte(EndOfInput);
            }
            catch (Exception fault) when (FileTree.IsFileError(fault))
            {
                // This is how a terminal reports that its last process has closed it.
            }
        }
    }
}
