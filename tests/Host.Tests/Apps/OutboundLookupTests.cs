using System.Net;
using System.Net.Sockets;
using QuilActors.Actors.Apps;
using QuilActors.Host.Apps;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

public sealed class OutboundLookupTests
{
    [Fact]
    public async Task A_response_to_another_query_is_ignored_and_a_truncated_one_is_repeated_over_TCP()
    {
        using var limit = new CancellationTokenSource(Hang.Limit);
        using var streams = new TcpListener(IPAddress.Loopback, 0);
        streams.Start();
        var server = (IPEndPoint)streams.LocalEndpoint;
        using var datagrams = new UdpClient(server);
        var query = DnsQuery.Parse(Convert.FromHexString("ABCD01000001000000000000" + "016100000F0001"))!;

        var asking = NameServers.AskAsync([server], query, Hang.Limit, limit.Token);

        var first = await datagrams.ReceiveAsync(limit.Token);
        var seen = DnsQuery.Parse(first.Buffer)!;
        byte[][] replies = [[(byte)(first.Buffer[0] ^ 1), .. seen.Failure()[1..]], seen.ForDatagram(new byte[999])];
        foreach (var reply in replies)
            await datagrams.SendAsync(reply, first.RemoteEndPoint, limit.Token);
        using var client = await streams.AcceptTcpClientAsync(limit.Token);
        var second = new byte[2 + first.Buffer.Length];
        await client.GetStream().ReadExactlyAsync(second, limit.Token);
        Assert.Equal([0, (byte)first.Buffer.Length, .. first.Buffer], second);
        await client.GetStream().WriteAsync((byte[])[.. second[..2], .. seen.NoSuchName()], limit.Token);
        Assert.Equal(query.NoSuchName(), query.Relay((await asking)!));
    }

    [Fact]
    public void Name_servers_are_read_from_their_lines() => Assert.Equal(
        "[::1]:53", $"{Assert.Single(NameServers.In(["# nameserver ::2", "nameserver\t::1 # ours", "nameserver"]))}");

    [Fact]
    public async Task A_member_keeps_its_addresses_while_it_is_away_and_loses_them_when_it_leaves()
    {
        string[] sets = ["quil.apps.domain=apps.test", "quil.p2p.announce=[\"203.0.113.1:1\"]"];
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([], sets, _ => null));
        var member = new AppMember(default, "n2", true, true, true, true)
        {
            Peer = new(default!, [Multiaddr.Tcp(At(2), 1)], default, [], "", default, null)
            {
                Observed = Multiaddr.Tcp(At(3), 1),
            },
        };
        var addresses = new MemberAddresses(settings, () => [],
            () => Task.FromResult<IReadOnlyList<AppMember>>([member]),
            _ => member.Peer is null ? throw new SocketException() : Task.FromResult<IPAddress[]>([At(4)]),
            new RacingClock());

        Assert.Equal(("1234", ""), (await ClosedAsync(22), await ClosedAsync(settings.Apps.Listen!.Port)));
        member = member with { Peer = null };
        Assert.Equal("1234", await ClosedAsync(22));
        member = member with { IsCurrent = false };
        Assert.Equal("14", await ClosedAsync(22));

        static IPAddress At(int host) => new([203, 0, 113, (byte)host]);

        async Task<string> ClosedAsync(int port)
        {
            var ports = await addresses.FindAsync(default);
            return string.Concat(Enumerable.Range(1, 5).Where(host => ports.Contains(At(host), port)));
        }
    }

    sealed class RacingClock : TimeProvider
    {
        long _minutes;

        public override long GetTimestamp() => ++_minutes * 60 * TimestampFrequency;
    }
}
