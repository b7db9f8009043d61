using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Runs programs of the machine in the calling thread's namespaces. It blocks.</summary>
static class SystemTool
{
    /// <summary>The first of the descriptors that a program is passed, as that program opens it.</summary>
    public const string PassedPath = "/proc/self/fd/3";

    const int MessageBytesMax = 512;

    /// <exception cref="IOException">It failed.</exception>
    public static void Run(string[] command, string input = "", params SafeHandle[] passed)
    {
        if (TryRun(command, input, passed) is { } problem)
            throw new IOException(problem);
    }

    /// <returns>Its complaint; null if it succeeded.</returns>
    public static string? TryRun(string[] command, string input = "", params SafeHandle[] passed)
    {
        using var source = Descriptors.MemoryFile(Encoding.UTF8.GetBytes(input));
        using var output = Descriptors.MemoryFile([]);
        if (NativeProcesses.Wait(NativeProcesses.Spawn(command, [], [source, output, output, .. passed])) == 0)
            return null;
        var said = new byte[MessageBytesMax];
        return Complaint(command, said.AsSpan(0, RandomAccess.Read(output, said, 0)));
    }

    /// <summary>Creates a user namespace, which lasts while the handle or a process in it does.</summary>
    /// <param name="unshare">The command <c>unshare</c>, after whatever chooses the namespace's owner.</param>
    /// <param name="map">Writes the id maps of this process.</param>
    /// <param name="allowsNesting">Whether its processes may create further ones.</param>
    public static SafeFileHandle CreateUserNamespace(string[] unshare, Action<int> map, bool allowsNesting = true)
    {
        var (ours, theirs) = Descriptors.SocketPair(isStream: true);
        using var owned = ours;
        var limit = allowsNesting ? ":" : "echo 0 > /proc/sys/user/max_user_namespaces";
        string[] command = [.. unshare, "--user", "--keep-caps", .. AppProcess.Shell($"{limit} && echo && read -r _")];
        int holder;
        using (theirs)
            holder = NativeProcesses.Spawn(command, [], theirs, theirs, theirs);
        try
        {
            var said = new byte[MessageBytesMax];
            if (said.AsSpan(0, Descriptors.Receive(ours, said, out _)) is not [(byte)'\n'] and var error)
                throw new IOException(Complaint(unshare, error));
            map(holder);
            return ThreadNamespaces.Open($"{holder}", "user");
        }
        finally
        {
            NativeProcesses.Kill(holder);
            NativeProcesses.Wait(holder);
        }
    }

    static string Complaint(string[] command, ReadOnlySpan<byte> said)
        => $"{Path.GetFileName(command[0])} failed ({Encoding.UTF8.GetString(said).Split('\n')[0]})";
}
