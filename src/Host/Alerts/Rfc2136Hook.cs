using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using QuilActors.Crypto.Net;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Alerts;

/// <summary>Sends one atomic DNS UPDATE (RFC 2136) over TCP, and asks the same server for zones and records.
/// </summary>
static class Rfc2136Hook
{
    const ushort DnsPort = 53, UpdateOpcode = 5 << 11, NoSuchName = 3;
    const ushort A = 1, Cname = 5, Soa = 6, Aaaa = 28, Internet = 1, NoClass = 254;

    public static async Task RunAsync(DnsUpdate update, TimeProvider time, CancellationToken cancel)
    {
        var key = TsigKey.Parse(update.Hook.Credential);
        var (request, mac) = key.Sign(Encode(update, RandomNumberGenerator.GetBytes(2)), time.GetUtcNow());
        var response = await ExchangeAsync(update.Hook, request, cancel);
        if (CodeOf(response) is > 0 and var code)
            throw new SendException($"{update.Hook.Server} answered {Explain(code, update.Hook.Zone!)}");
        if (!key.HasSigned(response, mac))
            throw new SendException($"the answer of {update.Hook.Server} is not signed with the key");
    }

    /// <summary>Asks for the SOA record, as nsupdate does. For a name below the top of a zone, that record comes in
    /// the authority section.</summary>
    public static async Task<string?> FindZoneAsync(DnsHook hook, CancellationToken cancel)
    {
        for (var name = hook.Names[0].TrimStart('*', '.'); ; name = name.Split('.', 2)[1])
        {
            var response = await QueryAsync(hook, name, Soa, cancel);
            var zone = DnsWire.Records(response)?.Where(static one => one.Type == Soa)
                .Select(one => DnsWire.NameAt(response, one.Offset))
                .FirstOrDefault(owner => $".{name}".EndsWith($".{owner}", StringComparison.Ordinal));
            if (zone is not null || !name.Contains('.'))
                return zone;
        }
    }

    /// <returns>Null if the server answers no queries.</returns>
    public static async Task<DnsRecord[]?> ReadAsync(DnsHook hook, CancellationToken cancel)
    {
        var all = new List<DnsRecord>();
        foreach (var (name, type) in hook.Names.SelectMany(static name => new[] { (name, A), (name, Aaaa) }))
        {
            var response = await QueryAsync(hook, name, type, cancel);
            if (CodeOf(response) is not (0 or NoSuchName) || DnsWire.Records(response) is not { } records)
                return null;
            all.AddRange(records.Where(one => one.Type == type && DnsWire.NameAt(response, one.Offset) == name)
                .Select(one => new DnsRecord(name, $"{new IPAddress(one.Data)}")));
        }
        return [.. all.Distinct()];
    }

    static int CodeOf(byte[] response) => response is [_, _, _, var flags, ..] ? flags & 0xf : 0;

    static Task<byte[]> QueryAsync(DnsHook hook, string name, ushort type, CancellationToken cancel)
        => ExchangeAsync(hook, Fields.Join(writer =>
        {
            writer.Raw(RandomNumberGenerator.GetBytes(2));
            foreach (var field in (ushort[])[0, 1, 0, 0, 0])
                writer.U16(field);
            writer.Raw(DnsWire.Name(name));
            writer.U16(type);
            writer.U16(Internet);
        }), cancel);

    static async Task<byte[]> ExchangeAsync(DnsHook hook, byte[] request, CancellationToken cancel)
    {
        if (!Uri.TryCreate($"dns://{hook.Server}", UriKind.Absolute, out var server) || server.PathAndQuery != "/")
            throw new SendException("--server must be like ns1.example.org, 192.0.2.53:53 or [2001:db8::53]");
        var socket = await Connector.ConnectAsync(server.IdnHost, server.Port > 0 ? server.Port : DnsPort, cancel);
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        await stream.WriteAsync(DnsWire.Counted(request), cancel);
        var length = new byte[2];
        await stream.ReadExactlyAsync(length, cancel);
        var response = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(response, cancel);
        return response;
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
        9 => $"NOTAUTH: the key is wrong, the clocks differ by over five minutes, or it has no zone {zone}; "
            + "--zone names another",
        _ => $"with the error {code}",
    };
}
