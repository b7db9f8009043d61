using System.Net;
using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A standard DNS query with one question (RFC 1035), and the responses to it.</summary>
sealed class DnsQuery
{
    public const int BytesMax = 512;

    const int HeaderBytes = 12, LabelBytesMax = 63, NameBytesMax = 255, TypeAndClassBytes = 4;
    const byte TypeA = 1, ClassInternet = 1, NameError = 3, LifetimeSeconds = 5;
    const byte TypeMx = 15, TypeTxt = 16, TypeSrv = 33, ServerFailure = 2, Truncated = 2, PointerBits = 0xC0;

    // The header and the question.
    readonly byte[] _packet;

    DnsQuery(string name, byte[] packet) => (Name, _packet) = (name, packet);

    /// <summary>In lower case, without the final dot.</summary>
    public string Name { get; }

    public bool WantsIpv4 => _packet is [.., 0, TypeA, 0, ClassInternet];

    /// <summary>Whether it asks for MX, TXT or SRV records, which the node passes on.</summary>
    public bool IsForwarded => _packet is [.., 0, TypeMx or TypeTxt or TypeSrv, 0, ClassInternet];

    public static bool IsTruncated(byte[] response) => (response[2] & Truncated) != 0;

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

    /// <summary>The name has these IPv4 addresses, and no record of another type.</summary>
    public byte[] Answer(params IPAddress[] addresses)
    {
        byte[] head = [PointerBits, HeaderBytes, 0, TypeA, 0, ClassInternet, 0, 0, 0, LifetimeSeconds, 0, 4];
        return !WantsIpv4 ? Response(0, [])
            : Response(0, [.. addresses.SelectMany(one => head.Concat(one.GetAddressBytes()))], addresses.Length);
    }

    /// <summary>Answers a reverse lookup of an IPv4 address.</summary>
    /// <returns>Null for another query, or if the address has no name that fits in a record.</returns>
    public byte[]? AnswerReverse(Func<IPAddress, string?> nameOf)
    {
        const byte typePointer = 12;
        if (_packet is not [.., 0, typePointer, 0, ClassInternet]
            || Name.Split('.') is not [var d, var c, var b, var a, "in-addr", "arpa"]
            || !IPAddress.TryParse($"{a}.{b}.{c}.{d}", out var address)
            || nameOf(address) is not { Length: < NameBytesMax - 1 } name
            || name.Split('.').Any(label => label.Length is 0 or > LabelBytesMax))
            return null;
        byte[] data = [.. name.Split('.').SelectMany(one => Encoding.ASCII.GetBytes($"{(char)one.Length}{one}")), 0];
        return Response(0,
        [
            PointerBits, HeaderBytes, 0, typePointer, 0, ClassInternet, 0, 0, 0, LifetimeSeconds,
            0, (byte)data.Length, .. data,
        ]);
    }

    /// <summary>Only the question, for another server.</summary>
    public byte[] Forward(ushort id)
        => [(byte)(id >> 8), (byte)id, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, .. _packet[HeaderBytes..]];

    public bool IsAnsweredBy(ReadOnlySpan<byte> response, ushort id)
        => response.Length >= _packet.Length && response is [var high, var low, >= 0x80, _, 0, 1, ..]
            && ((high << 8) | low) == id
            && Ascii.EqualsIgnoreCase(response[HeaderBytes.._packet.Length], _packet.AsSpan(HeaderBytes));

    /// <summary>Keeps only the answer section of that server's response, since the others can hold addresses.</summary>
    public byte[] Relay(byte[] response)
    {
        const int fixedBytes = 10, codeBits = 15;
        var (count, at) = ((response[6] << 8) | response[7], _packet.Length);
        for (var left = count; left > 0 && at <= response.Length; left--)
        {
            while (at < response.Length && response[at] is > 0 and < PointerBits)
                at += 1 + response[at];
            at += (response.ElementAtOrDefault(at) == 0 ? 1 : 2) + fixedBytes;
            at += (response.ElementAtOrDefault(at - 2) << 8) | response.ElementAtOrDefault(at - 1);
        }
        return at > response.Length ? Failure()
            : Response((byte)(response[3] & codeBits), response[_packet.Length..at], count);
    }

    /// <summary>A response that is too long for UDP becomes the request to use TCP.</summary>
    public byte[] ForDatagram(byte[] response)
    {
        if (response.Length <= BytesMax)
            return response;
        var empty = Response(0, []);
        empty[2] |= Truncated;
        return empty;
    }

    public byte[] Failure() => Response(ServerFailure, []);

    public byte[] NoSuchName() => Response(NameError, []);

    byte[] Response(byte code, byte[] record) => Response(code, record, Math.Sign(record.Length));

    byte[] Response(byte code, byte[] records, int count)
    {
        const int isResponse = 0x80, recursionDesired = 1, recursionAvailable = 0x80;
        byte[] flags = [(byte)(isResponse | (_packet[2] & recursionDesired)), (byte)(recursionAvailable | code)];
        byte[] counts = [0, 1, (byte)(count >> 8), (byte)count, 0, 0, 0, 0];
        return [.. _packet[..2], .. flags, .. counts, .. _packet[HeaderBytes..], .. records];
    }
}
