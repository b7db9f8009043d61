using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using static QuilActors.Crypto.Linux.SystemCall;

namespace QuilActors.Crypto.Linux;

/// <summary>Gives the calling thread its own network, mounts and working directory. The threads and processes that it
/// starts inherit them, so it must not belong to the thread pool.</summary>
static partial class ThreadNamespaces
{
    const int OwnDirectories = 0x200, NewMounts = 0x20000, NewIpc = 0x8000000, NewNetwork = 0x40000000;
    const uint NoSetUser = 2, NoDevices = 4, BindMount = 0x1000, Recursive = 0x4000, Private = 0x40000;
    const uint SetInterfaceFlags = 0x8914, SetInterfaceAddress = 0x8916, SetInterfaceMask = 0x891C;

    /// <summary>The calling thread's name in <c>/proc</c>.</summary>
    public static string CurrentThread => new FileInfo("/proc/thread-self").LinkTarget!;

    /// <summary>The new network has only a loopback interface, on which anyone may bind any port.</summary>
    public static void Enter()
    {
        Check(unshare(NewMounts | NewIpc | NewNetwork), "create namespaces");
        Check(mount("none", "/", null, Recursive | Private, null), "make the mounts private");
        SetUpNetwork();
    }

    /// <summary>Enters the namespaces that another thread has from <see cref="Enter"/>. The caller gets a copy of the
    /// mounts.</summary>
    /// <param name="thread">Its <see cref="CurrentThread"/>.</param>
    public static void Join(string thread)
    {
        foreach (var kind in (string[])["net", "ipc"])
        {
            using var other = Open(thread, kind);
            Join(other);
        }
        using var mounts = Open(thread, "mnt");
        JoinMounts(mounts);
        Check(unshare(NewMounts), "copy the mounts");
    }

    /// <param name="process">A name in <c>/proc</c>.</param>
    public static SafeFileHandle Open(string process, string kind) => RawFiles.OpenRead($"/proc/{process}/ns/{kind}");

    public static SafeFileHandle OpenNetwork() => Open("thread-self", "net");

    /// <summary>Moves the thread into another network until the result is disposed.</summary>
    /// <param name="network">Null for a new one.</param>
    public static IDisposable VisitNetwork(SafeHandle? network)
    {
        var visit = new Visit(OpenNetwork());
        Check(network is null ? unshare(NewNetwork) : setns(network, 0), "enter a network");
        if (network is null)
            SetUpNetwork();
        return visit;
    }

    public static void AllowPing(int firstGroup, int lastGroup)
        => File.WriteAllText("/proc/sys/net/ipv4/ping_group_range", $"{firstGroup} {lastGroup}");

    /// <param name="alias">A different number for each address.</param>
    public static void AddLoopbackAddress(IPAddress address, int alias)
    {
        const byte ipv4 = 2, loopbackIndex = 1, prefixBits = 128;
        var bytes = address.GetAddressBytes();
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
        {
            // struct in6_ifreq
            Configure(isIpv6: true, SetInterfaceAddress, [.. bytes, prefixBits, 0, 0, 0, loopbackIndex, 0, 0, 0]);
            return;
        }
        var name = $"lo:{alias}";
        Configure(isIpv6: false, SetInterfaceAddress, InterfaceRequest(name, [ipv4, 0, 0, 0, .. bytes]));
        Configure(isIpv6: false, SetInterfaceMask, InterfaceRequest(name, [ipv4, 0, 0, 0, 255, 255, 255, 255]));
    }

    public static void Bind(string source, string target)
        => Check(mount(source, target, null, BindMount | Recursive, null), $"mount {source}");

    /// <summary>For a source whose path another process can change meanwhile.</summary>
    public static void BindWithoutLinks(string source, string target)
    {
        using var pinned = RawFiles.Pin(source);
        Bind($"/proc/self/fd/{pinned.DangerousGetHandle()}", target);
    }

    public static void Mount(
        string type, string target, string options, bool keepsAccessTimes = true, bool allowsSetId = false)
    {
        const uint noAccessTimes = 0x400;
        var flags = (allowsSetId ? 0 : NoSetUser) | NoDevices | (keepsAccessTimes ? 0 : noAccessTimes);
        Check(mount(type, target, type, flags, options), $"mount {type} at {target}");
    }

    /// <summary>Mounts an empty set of pseudo-terminals. Only this namespace has their paths, so they may be open to
    /// every user.</summary>
    public static void MountTerminals(string target)
        => Check(mount("devpts", target, "devpts", NoSetUser, "newinstance,mode=666,ptmxmode=600"), "mount devpts");

    /// <summary>Takes a mount out of the tree. Open descriptors of it stay usable.</summary>
    public static void Detach(string target)
    {
        const int lazily = 2;
        Check(umount2(target, lazily), $"unmount {target}");
    }

    static void Join(SafeHandle other) => Check(setns(other, 0), "enter a namespace");

    /// <summary>The kernel refuses a thread that shares its working directory. That happens again whenever .NET starts
    /// a thread from this one, as it may in any call for its background compiler.</summary>
    static void JoinMounts(SafeHandle other)
    {
        const int invalid = 22, attemptsMax = 10;
        for (var attempt = 1; unshare(OwnDirectories) < 0 || setns(other, 0) < 0; attempt++)
        {
            if (Marshal.GetLastPInvokeError() is var error && (error != invalid || attempt == attemptsMax))
                throw Failure(error, "enter the container's mounts");
        }
    }

    static void SetUpNetwork()
    {
        const byte up = 1;
        Configure(isIpv6: false, SetInterfaceFlags, InterfaceRequest("lo", [up]));
        File.WriteAllText("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
    }

    /// <summary><c>struct ifreq</c></summary>
    static byte[] InterfaceRequest(string name, ReadOnlySpan<byte> value)
    {
        var request = new byte[40];
        Encoding.ASCII.GetBytes(name, request);
        value.CopyTo(request.AsSpan(16));
        return request;
    }

    static void Configure(bool isIpv6, uint command, ReadOnlySpan<byte> request)
    {
        using var socket = Descriptors.IpSocket(isIpv6, isDatagram: true);
        Check(ioctl(socket, command, request), "configure the loopback interface");
    }

    [LibraryImport(Library, SetLastError = true)]
    private static partial int unshare(int flags);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mount(string source, string target, string? type, nuint flags, string? options);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int umount2(string target, int flags);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int ioctl(SafeHandle socket, nuint command, ReadOnlySpan<byte> request);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int setns(SafeHandle other, int kind);

    sealed class Visit(SafeHandle home) : IDisposable
    {
        public void Dispose()
        {
            using (home)
                Join(home);
        }
    }
}
