using System.Net;
using System.Net.Sockets;
using QuilActors.Host.Alerts;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Alerts;

/// <summary>The queries of the RFC 2136 hook. Like real servers, the mock compresses names.</summary>
public sealed class NameServerQueryTests : IDisposable
{
    const byte Soa = 6, Aaaa = 28, Refused = 5, Question = DnsWire.HeaderBytes;

    readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    readonly AlertPorts _ports = new("example.org", new(), TimeProvider.System);

    public NameServerQueryTests() => _listener.Start();

    DnsHook Hook => new(DnsHook.Rfc2136, ["*.apps.example.org"], 30, "") { Server = $"{_listener.LocalEndpoint}" };

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task The_zone_of_a_subdomain_is_the_owner_of_the_SOA_record()
    {
        var finding = _ports.FindZoneAsync(Hook, default);
        await AnswerAsync(0, Record(Question + ".apps".Length, Soa, []));
        Assert.Equal("example.org", await finding);
    }

    [Fact]
    public async Task A_server_that_refuses_queries_tells_no_zone_and_no_records()
    {
        var finding = _ports.FindZoneAsync(Hook, default);
        foreach (var _ in "apps.example.org".Split('.'))
            await AnswerAsync(Refused, []);
        Assert.Null(await finding);
        var reading = _ports.ReadDnsAsync(Hook, default);
        await AnswerAsync(Refused, []);
        Assert.Null(await reading);
    }

    [Fact]
    public async Task The_records_of_both_families_are_read()
    {
        var reading = _ports.ReadDnsAsync(Hook, default);
        await AnswerAsync(0, Record(Question, 1, [192, 0, 2, 7]));
        await AnswerAsync(0, Record(Question, Aaaa, IPAddress.Parse("2001:db8::7").GetAddressBytes()));
        Assert.Equal(["192.0.2.7", "2001:db8::7"], (await reading)!.Select(one => one.Address));
    }

    [Fact]
    public void A_name_that_points_to_itself_is_malformed() => Assert.Null(DnsWire.NameAt([0xc0, 0, 0], 0));

    static byte[] Record(int nameAt, byte type, byte[] data)
        => [0xc0, (byte)nameAt, 0, type, 0, 1, 0, 0, 0, 30, .. DnsWire.Counted(data)];

    async Task AnswerAsync(byte code, byte[] record)
    {
        using var client = await _listener.AcceptTcpClientAsync().WaitAsync(Hang.Limit);
        var (stream, length) = (client.GetStream(), new byte[2]);
        await stream.ReadExactlyAsync(length);
        var query = new byte[length[1]];
        await stream.ReadExactlyAsync(query);
        (query[2], query[3], query[7]) = (0x84, code, (byte)Math.Sign(record.Length));
        await stream.WriteAsync(DnsWire.Counted([.. query, .. record]));
    }
}
