using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>A bubblewrap that has been started.</summary>
/// <remarks>Bubblewrap keeps the outer /proc open until it runs the command, and an app can obtain that descriptor,
/// for example as its working directory. So each start gets a /proc of its own, which hides the processes that the
/// reader cannot trace. That is detached before bubblewrap drops its capabilities, and then has no parent folder.
/// </remarks>
/// <param name="Monitor">The process outside the sandbox, which leads the group.</param>
/// <param name="Child">The one inside; zero if bubblewrap has failed.</param>
[SupportedOSPlatform("linux")]
sealed record BubblewrapProcess(int Monitor, int Child)
{
    /// <summary>The descriptors of the namespaces that <see cref="Start"/> passes.</summary>
    public const string FirstNamespace = "6", SecondNamespace = "7";

    public const string NullCharacter
        = "a setting, or the home folder in the image's /etc/passwd, contains a null character";

    const string Proc = "/proc";

    /// <summary>The child copies descriptor 5 to a file that later mounts cover, and so waits until we close it.
    /// With <c>--block-fd</c>, it would wait only after dropping its capabilities.</summary>
    static readonly string[] Handshake = ["--info-fd", "4", "--file", "5", $"{Proc}/started"];

    /// <summary>No other start may share the calling thread's mount namespace.</summary>
    /// <param name="options">In addition to the plan's.</param>
    public static BubblewrapProcess Start(
        LaunchPlan plan, SafeHandle[] streams, string[] options, params SafeHandle[] namespaces)
    {
        const int firstNamespace = 6;
        using var filter = plan.FiltersCalls
            ? Descriptors.MemoryFile(SystemCallFilter.Compile(plan.Nesting is not null)) : null;
        if (filter is not null)
        {
            options = [.. options, "--seccomp", $"{firstNamespace + namespaces.Length}"];
            namespaces = [.. namespaces, filter];
        }
        using var hidden = Descriptors.MemoryFile(Join([.. Handshake, .. options, .. plan.HiddenArguments]));
        ThreadNamespaces.Mount("proc", Proc, "hidepid=ptraceable");
        var (ours, theirs) = Descriptors.SocketPair(isStream: true);
        using var info = new FileStream(ours, FileAccess.Read);
        var (ourGate, theirGate) = Descriptors.SocketPair(isStream: true);
        using var gate = ourGate;
        SafeHandle[] descriptors = [.. streams, hidden, theirs, theirGate, .. namespaces];
        int monitor;
        using (theirs)
        using (theirGate)
            monitor = NativeProcesses.Spawn(plan.Command, plan.Environment, descriptors);
        try
        {
            var child = ReadChild(info);
            ThreadNamespaces.Detach(Proc);
            return new(monitor, child);
        }
        catch
        {
            NativeProcesses.Kill(-monitor);
            while (NativeProcesses.Wait(-monitor) is not null)
                continue;
            throw;
        }
    }

    /// <summary>A null character would end a value early, and turn its rest into options.</summary>
    static byte[] Join(string[] options) => options.Any(option => option.Contains('\0'))
        ? throw new IOException(NullCharacter)
        : Encoding.UTF8.GetBytes(string.Concat(options.Select(option => option + '\0')));

    static int ReadChild(Stream info)
    {
        try
        {
            using var report = JsonDocument.Parse(info);
            return report.RootElement.GetProperty("child-pid").GetInt32();
        }
        catch (JsonException)
        {
            return 0;
        }
    }
}
