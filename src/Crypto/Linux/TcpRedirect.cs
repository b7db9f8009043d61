using System.Net;
using System.Net.Sockets;
using System.Text;

namespace QuilActors.Crypto.Linux;

/// <summary>Sends the IPv4 connections of the calling thread's network to one listener, by destination NAT. It talks
/// to nftables over netlink, so it needs no program. The attributes' numbers are those of <c>nf_tables.h</c>.</summary>
static class TcpRedirect
{
    const byte Ipv4 = 2, Tcp = 6, Udp = 17, FirstMulticast = 224;
    const ushort Request = 1, Acknowledged = 4, CreateAtEnd = 0xC00;
    const int HeaderBytes = 16, DestinationAt = 16;
    const int Equal = 0, NotEqual = 1, Less = 2, Register = 1, SecondRegister = 2;
    const string Name = "quil";

    /// <param name="listener">Also gets the connections to the other ports of its address.</param>
    /// <param name="udpPort">The port of that address which gets the unicast datagrams.</param>
    /// <param name="except">Their prefixes are whole bytes.</param>
    /// <exception cref="IOException">The kernel lacks nftables or NAT. Nothing has changed.</exception>
    public static void Install(IPEndPoint listener, int udpPort, IEnumerable<IPNetwork> except)
    {
        const ushort begin = 16, end = 17, newTable = 0xA00, newChain = 0xA03, newRule = 0xA06;
        const int netfilter = 12, outputHook = 3, priority = -100, destinationNat = 1, protocolAt = 9;
        byte[] family = [Ipv4, 0, 0, 0], batch = [0, 0, 0, newTable >> 8];
        byte[] outside = [.. except.SelectMany(net => Destination(NotEqual, net))];
        byte[][] changes =
        [
            Change(newTable, [.. family, .. Text(1, Name)]),
            Change(newChain, [.. family, .. Text(1, Name), .. Text(3, Name), .. Text(7, "nat"),
                .. Nested(4, Number(1, outputHook), Number(2, priority))]),
            Rule(Tcp, listener.Port, Destination(Equal, new(listener.Address, 32))),
            Rule(Tcp, listener.Port, outside),
            Rule(Udp, udpPort, [.. outside, .. Match(DestinationAt, Less, [FirstMulticast])]),
        ];
        Send(netfilter, changes.Length, [Message(begin, Request, batch), .. changes, Message(end, Request, batch)]);

        byte[] Rule(byte protocol, int port, byte[] condition) => Change(newRule, [.. family, .. Text(1, Name),
            .. Text(2, Name), .. Nested(4, Match(protocolAt, Equal, [protocol]), condition,
            Load(Register, listener.Address.GetAddressBytes()),
            Load(SecondRegister, [(byte)(port >> 8), (byte)port]),
            Step("nat", Number(1, destinationNat), Number(2, Ipv4), Number(3, Register), Number(5, SecondRegister)))]);
    }

    /// <summary>A default route for a network that has only loopback, since routing comes before NAT.</summary>
    public static void RouteToLoopback()
    {
        const byte routing = 0, newRoute = 24, mainTable = 254, byAdministrator = 4, onLink = 253, unicast = 1;
        const int device = 4, source = 7, loopbackIndex = 1;
        // struct rtmsg
        byte[] route = [Ipv4, 0, 0, 0, mainTable, byAdministrator, onLink, unicast, 0, 0, 0, 0];
        Send(routing, 1, Change(newRoute, [.. route, .. Field(device, BitConverter.GetBytes(loopbackIndex)),
            .. Field(source, IPAddress.Loopback.GetAddressBytes())]));
    }

    /// <summary>Where an accepted connection was meant to go (<c>SO_ORIGINAL_DST</c>).</summary>
    public static IPEndPoint DestinationOf(Socket accepted)
    {
        const int ipLevel = 0, originalDestination = 80;
        Span<byte> address = stackalloc byte[16];
        accepted.GetRawSocketOption(ipLevel, originalDestination, address);
        return new(new IPAddress(address[4..8]), (address[2] << 8) | address[3]);
    }

    /// <summary>The kernel has answered each change when the send returns.</summary>
    static void Send(int protocol, int changes, params byte[][] messages)
    {
        const int noData = 61;
        using var socket = Descriptors.NetlinkSocket(protocol);
        Descriptors.Send(socket, Join(messages), []);
        for (var reply = new byte[4_096]; changes > 0; changes--)
        {
            var error = Descriptors.WaitForInput(socket, TimeSpan.Zero) && Descriptors.Receive(socket, reply, out _) > 0
                ? -BitConverter.ToInt32(reply, HeaderBytes) : noData;
            if (error != 0)
                throw SystemCall.Failure(error, "redirect connections");
        }
    }

    static byte[] Destination(int comparison, IPNetwork net)
        => Match(DestinationAt, comparison, net.BaseAddress.GetAddressBytes()[..(net.PrefixLength / 8)]);

    /// <summary>Compares bytes of the IP header.</summary>
    static byte[] Match(int offset, int comparison, byte[] value) =>
    [
        .. Step("payload", Number(1, Register), Number(2, 1), Number(3, offset), Number(4, value.Length)),
        .. Step("cmp", Number(1, Register), Number(2, comparison), Nested(3, Field(1, value))),
    ];

    static byte[] Load(int register, byte[] data) => Step("immediate", Number(1, register), Nested(2, Field(1, data)));

    static byte[] Step(string expression, params byte[][] fields) => Nested(1, Text(1, expression), Nested(2, fields));

    static byte[] Change(ushort type, byte[] body) => Message(type, Request | Acknowledged | CreateAtEnd, body);

    /// <summary><c>struct nlmsghdr</c> and its data</summary>
    static byte[] Message(ushort type, ushort flags, byte[] body) => Join(
        BitConverter.GetBytes(HeaderBytes + body.Length), Short(type), Short(flags), new byte[8], body);

    /// <summary><c>struct nlattr</c> and its data</summary>
    static byte[] Field(int type, byte[] data)
        => Join(Short(4 + data.Length), Short(type), data, new byte[-data.Length & 3]);

    static byte[] Nested(int type, params byte[][] fields) => Field(type | 0x8000, Join(fields));

    static byte[] Text(int type, string text) => Field(type, Encoding.ASCII.GetBytes(text + '\0'));

    static byte[] Number(int type, int data) => Field(type, BitConverter.GetBytes(IPAddress.HostToNetworkOrder(data)));

    static byte[] Short(int value) => BitConverter.GetBytes((ushort)value);

    static byte[] Join(params byte[][] parts) => [.. parts.SelectMany(part => part)];
}
