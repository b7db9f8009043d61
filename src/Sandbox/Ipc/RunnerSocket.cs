using System.Net.Sockets;

namespace QuilActors.Sandbox;

/// <summary>The runner's Unix socket, in a temporary folder that only its user can enter.</summary>
static class RunnerSocket
{
    /// <summary>In a sandbox, it listens on the private loopback interface instead.</summary>
    public const int SandboxPort = 8080;

    /// <summary>What it then prints instead of a path.</summary>
    public const string ReadyLine = "ready";

    public static string NewPath() => Path.Combine(Directory.CreateTempSubdirectory("quil-runner-").FullName, "sock");

    public static Socket Listen(string path)
    {
        var socket = NewSocket();
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint(path));
        }
        catch (Exception fault) when (fault is SocketException or ArgumentException)
        {
            throw new IOException($"cannot create the socket {path}; set TMPDIR to a short, writable path", fault);
        }
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        socket.Listen();
        return socket;
    }

    public static async Task<FrameChannel> ConnectAsync(string path)
    {
        Socket? socket = null;
        try
        {
            socket = NewSocket();
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path));
            return new(socket);
        }
        catch (SocketException fault)
        {
            socket?.Dispose();
            throw new IOException($"cannot connect to {path}: {fault.Message}", fault);
        }
    }

    /// <summary>Both processes call this, since either may be killed.</summary>
    public static void Delete(string path)
    {
        try
        {
            File.Delete(path);
            Directory.Delete(Path.GetDirectoryName(path)!);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The other process was first.
        }
    }

    static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
}
