using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static QuilActors.Crypto.Linux.SystemCall;

namespace QuilActors.Crypto.Linux;

/// <summary>Creates file descriptors and passes them between processes (<c>SCM_RIGHTS</c>). None is inherited.
/// </summary>
static unsafe partial class Descriptors
{
    const int PassedMax = 8;
    const int Unix = 1, Ipv4 = 2, Ipv6 = 10, Stream = 1, Datagram = 2, SequencedPacket = 5, CloseOnExec = 0x80000;
    const int SocketLevel = 1, Rights = 1, NoSignal = 0x4000, ReceiveCloseOnExec = 0x40000000;

    static int ControlHeaderBytes => sizeof(nuint) + 2 * sizeof(int);

    /// <summary>Connected sockets that keep the boundaries of messages, unless they are a stream.</summary>
    public static (SafeFileHandle, SafeFileHandle) SocketPair(bool isStream = false)
    {
        var pair = stackalloc int[2];
        Check(socketpair(Unix, (isStream ? Stream : SequencedPacket) | CloseOnExec, 0, pair), "create a socket pair");
        return (Own(pair[0]), Own(pair[1]));
    }

    /// <summary>A socket that stays in the calling thread's network namespace, whoever uses it.</summary>
    public static SafeFileHandle IpSocket(bool isIpv6, bool isDatagram) => Own(Check(
        socket(isIpv6 ? Ipv6 : Ipv4, (isDatagram ? Datagram : Stream) | CloseOnExec, 0), "create a socket"));

    public static SafeFileHandle NetlinkSocket(int protocol)
    {
        const int netlink = 16;
        return Own(Check(socket(netlink, Datagram | CloseOnExec, protocol), "create a netlink socket"));
    }

    /// <summary>A file without a name that never reaches a disk.</summary>
    public static SafeFileHandle MemoryFile(ReadOnlySpan<byte> content)
    {
        const int closeOnExec = 1;
        var file = Own(Check(memfd_create("quil", closeOnExec), "create a file in memory"));
        RandomAccess.Write(file, content, 0);
        return file;
    }

    public static SafeFileHandle Duplicate(SafeHandle handle)
    {
        const int duplicateCloseOnExec = 1030;
        return Own(Check(fcntl((int)handle.DangerousGetHandle(), duplicateCloseOnExec, 0), "copy a descriptor"));
    }

    /// <summary>Keeps children from inheriting what this process has inherited, apart from its standard streams.
    /// </summary>
    public static void StopInheritance()
    {
        const int setFlags = 2, closeOnExec = 1;
        foreach (var path in Directory.GetFileSystemEntries("/proc/self/fd"))
        {
            // It fails for the descriptor that listed the folder.
            if (int.TryParse(Path.GetFileName(path), out var descriptor) && descriptor > 2)
                _ = fcntl(descriptor, setFlags, closeOnExec);
        }
    }

    /// <summary>Whether a read would return at once, with data or at the end.</summary>
    public static bool WaitForInput(SafeHandle handle, TimeSpan timeout)
    {
        const short input = 1;
        var request = new PollRequest { Descriptor = (int)handle.DangerousGetHandle(), Events = input };
        int result;
        do result = poll(&request, 1, (int)timeout.TotalMilliseconds);
        while (WasInterrupted(result));
        return result > 0;
    }

    /// <param name="passed">The caller keeps them open during the call.</param>
    public static void Send(SafeHandle channel, ReadOnlySpan<byte> data, ReadOnlySpan<SafeHandle> passed)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(passed.Length, PassedMax);
        var length = (nuint)(ControlHeaderBytes + passed.Length * sizeof(int));
        var control = new ControlMessage { Length = length, Level = SocketLevel, Type = Rights };
        for (var at = 0; at < passed.Length; at++)
            control.Passed[at] = (int)passed[at].DangerousGetHandle();
        fixed (byte* start = data)
        {
            var part = new Part(start, data.Length);
            var header = new MessageHeader(&part, &control, passed.IsEmpty ? 0 : length);
            nint result;
            do result = sendmsg(channel, &header, NoSignal);
            while (WasInterrupted(result));
            Check(result, "send a message");
        }
    }

    /// <summary>Blocks for one message, and returns its length, which is zero if the peer is gone.</summary>
    public static int Receive(SafeHandle channel, Span<byte> data, out SafeFileHandle[] passed)
    {
        var control = default(ControlMessage);
        nint result;
        fixed (byte* start = data)
        {
            var part = new Part(start, data.Length);
            var header = new MessageHeader(&part, &control, (nuint)sizeof(ControlMessage));
            do result = recvmsg(channel, &header, ReceiveCloseOnExec);
            while (WasInterrupted(result));
        }
        passed = new SafeFileHandle[Math.Max(0, (int)control.Length - ControlHeaderBytes) / sizeof(int)];
        for (var at = 0; at < passed.Length; at++)
            passed[at] = Own(control.Passed[at]);
        return (int)Math.Max(0, result);
    }

    static SafeFileHandle Own(int descriptor) => new(descriptor, ownsHandle: true);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int socketpair(int family, int type, int protocol, int* pair);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int socket(int family, int type, int protocol);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int memfd_create(string name, int flags);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int fcntl(int descriptor, int command, int argument);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int poll(PollRequest* requests, nuint count, int milliseconds);

    [LibraryImport(Library, SetLastError = true)]
    private static partial nint sendmsg(SafeHandle channel, MessageHeader* header, int flags);

    [LibraryImport(Library, SetLastError = true)]
    private static partial nint recvmsg(SafeHandle channel, MessageHeader* header, int flags);

    /// <summary><c>struct pollfd</c></summary>
    [StructLayout(LayoutKind.Sequential)]
    struct PollRequest
    {
        public int Descriptor;
        public short Events, Results;
    }

    /// <summary><c>struct iovec</c></summary>
    [StructLayout(LayoutKind.Sequential)]
    struct Part(byte* start, nint length)
    {
        public byte* Start = start;
        public nint Length = length;
    }

    /// <summary><c>struct cmsghdr</c> and its data</summary>
    [StructLayout(LayoutKind.Sequential)]
    struct ControlMessage
    {
        public nuint Length;
        public int Level, Type;
        public fixed int Passed[PassedMax];
    }

    /// <summary><c>struct msghdr</c></summary>
    [StructLayout(LayoutKind.Sequential)]
    struct MessageHeader(Part* part, ControlMessage* control, nuint controlLength)
    {
        public nint Name, NameLength;
        public Part* Parts = part;
        public nuint PartCount = 1;
        public ControlMessage* Control = control;
        public nuint ControlLength = controlLength;
        public int Flags;
    }
}
