using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Alerts;

/// <summary>Sends one atomic DNS UPDATE (RFC 2136) over TCP.</summary>
static class Rfc2136Hook
{
    const ushort DnsPort = 53, UpdateOpcode = 5 << 11;
    const ushort A = 1, Cname = 5, Soa = 6, Aaaa = 28, Internet = 1, NoClass = 254;

    public static async Task RunAsync(DnsUpdate update, TimeProvider time, CancellationToken cancel)
    {
        if (!Uri.TryCreate($"dns://{update.Hook.Server}", UriKind.Absolute, out var server)
            || server.PathAndQuery != "/")
            throw new SendException("--server must be like ns1.example.org, 192.0.2.53:53 or [2001:db8::53]");
        var key = TsigKey.Parse(update.Hook.Credential);
        var (request, mac) = key.Sign(Encode(update, RandomNumberGenerator.GetBytes(2)), time.GetUtcNow());
        using var client = new TcpClient();
        await client.ConnectAsync(server.IdnHost, server.Port > 0 ? server.Port : DnsPort, cancel);
        var (stream, length) = (client.GetStream(), new byte[2]);
        await stream.WriteAsync(DnsWire.Counted(request), cancel);
        await stream.ReadExactlyAsync(length, cancel);
        var response = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(response, cancel);
        if (response is [_, _, _, var flags, ..] && (flags & 0xf) is > 0 and var code)
            throw new SendException($"{update.Hook.Server} answered {Explain(code, update.Hook.Zone!)}");
        if (!key.HasSigned(response, mac))
            throw new SendException($"the answer of {update.Hook.Server} is not signed with the key");
    }

    static byte[] Encode(DnsUpdate update, byte[] id) => Fields.Join(writer =>
    {
        var (names, changes) = (update.Hook.Names, update.Add.Length + update.Remove.Length);
        writer.Raw(id);
        foreach (var field in (int[])[UpdateOpcode, 1, names.Length, names.Length * changes, 0])
            writer.U16((ushort)field);
        writer.Raw(DnsWire.Name(update.Hook.Zone!));
        writer.U16(Soa);
        writer.U16(Internet);
        // A server silently ignores an address beside a CNAME, so the prerequisite is that there is none.
        foreach (var name in names)
            writer.Raw(DnsWire.Record(name, Cname, NoClass, 0, []));
        foreach (var name in names)
        {
            foreach (var address in update.Add)
                writer.Raw(AddressRecord(name, address, Internet, update.Hook.TtlSeconds));
            foreach (var address in update.Remove)
                writer.Raw(AddressRecord(name, address, NoClass, 0));
        }
    });

    static byte[] AddressRecord(string name, string address, ushort @class, int ttl)
    {
        var bytes = IPAddress.Parse(address).GetAddressBytes();
        return DnsWire.Record(name, bytes.Length == 4 ? A : Aaaa, @class, ttl, bytes);
    }

    static string Explain(int code, string zone) => code switch
    {
        2 => "SERVFAIL: see its log",
        4 => "NOTIMP: it takes no updates",
        5 => "REFUSED: allow the key to update the A and AAAA records of these names",
        7 => "YXRRSET: one of the names is a CNAME",
        9 => $"NOTAUTH: it has no zone {zone}, the key is wrong, or the clocks differ by over five minutes",
        _ => $"with the error {code}",
    };
}
