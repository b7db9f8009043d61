using System.Net;
using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A standard DNS query with one question (RFC 1035), and the responses to it.</summary>
sealed class DnsQuery
{
    public const int BytesMax = 512;

    const int HeaderBytes = 12, LabelBytesMax = 63, NameBytesMax = 255, TypeAndClassBytes = 4;
    const byte TypeA = 1, ClassInternet = 1, NameError = 3, LifetimeSeconds = 5;

    // The header and the question.
    readonly byte[] _packet;

    DnsQuery(string name, byte[] packet) => (Name, _packet) = (name, packet);

    /// <summary>In lower case, without the final dot.</summary>
    public string Name { get; }

    public bool WantsIpv4 => _packet is [.., 0, TypeA, 0, ClassInternet];

    /// <summary>Null for any other packet, and for a name that no host can have.</summary>
    public static DnsQuery? Parse(ReadOnlySpan<byte> packet)
    {
        const int responseAndOpcode = 0xF8;
        if (packet is not [_, _, var flags, _, 0, 1, ..] || (flags & responseAndOpcode) != 0)
            return null;
        var (labels, at) = (new List<string>(), HeaderBytes);
        while (at < packet.Length && packet[at] is > 0 and var length)
        {
            if (length > LabelBytesMax || at + length >= packet.Length)
                return null;
            labels.Add(Encoding.ASCII.GetString(packet.Slice(at + 1, length)).ToLowerInvariant());
            at += 1 + length;
        }
        var end = at + 1 + TypeAndClassBytes;
        return end <= packet.Length && at - HeaderBytes < NameBytesMax && labels.Count > 0
            && labels.All(label => label.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
            ? new(string.Join('.', labels), packet[..end].ToArray()) : null;
    }

    /// <summary>The name has this IPv4 address, and no record of another type.</summary>
    public byte[] Answer(IPAddress address)
    {
        const byte pointer = 0xC0;
        return Response(0, !WantsIpv4 ? [] :
        [
            pointer, HeaderBytes, 0, TypeA, 0, ClassInternet, 0, 0, 0, LifetimeSeconds,
            0, 4, .. address.GetAddressBytes(),
        ]);
    }

    /// <summary>Answers a reverse lookup of an IPv4 address.</summary>
    /// <returns>Null for another query, or if the address has no name that fits in a record.</returns>
    public byte[]? AnswerReverse(Func<IPAddress, string?> nameOf)
    {
        const byte pointer = 0xC0, typePointer = 12;
        if (_packet is not [.., 0, typePointer, 0, ClassInternet]
            || Name.Split('.') is not [var d, var c, var b, var a, "in-addr", "arpa"]
            || !IPAddress.TryParse($"{a}.{b}.{c}.{d}", out var address)
            || nameOf(address) is not { Length: < NameBytesMax - 1 } name
            || name.Split('.').Any(label => label.Length is 0 or > LabelBytesMax))
            return null;
        byte[] data = [.. name.Split('.').SelectMany(one => Encoding.ASCII.GetBytes($"{(char)one.Length}{one}")), 0];
        return Response(0,
        [
            pointer, HeaderBytes, 0, typePointer, 0, ClassInternet, 0, 0, 0, LifetimeSeconds,
            0, (byte)data.Length, .. data,
        ]);
    }

    public byte[] NoSuchName() => Response(NameError, []);

    byte[] Response(byte code, byte[] record)
    {
        const int isResponse = 0x80, recursionDesired = 1, recursionAvailable = 0x80;
        byte[] flags = [(byte)(isResponse | (_packet[2] & recursionDesired)), (byte)(recursionAvailable | code)];
        byte[] counts = [0, 1, 0, (byte)Math.Sign(record.Length), 0, 0, 0, 0];
        return [.. _packet[..2], .. flags, .. counts, .. _packet[HeaderBytes..], .. record];
    }
}
