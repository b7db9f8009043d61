using System.Net;
using System.Net.Sockets;
using System.Text;
using QuilActors.Host.Net;
using QuilActors.Protocols.PortMapping;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Net;

/// <summary>These send only plain bytes to their own sockets on loopback. The protocols run in the drill
/// eng/servers/home_router.py, whose networks are its own.</summary>
public sealed class NatSocketsTests
{
    static readonly NatRouter Loopback = new(IPAddress.Loopback, IPAddress.Loopback);

    [Theory]
    [InlineData("0.0.0.0", "192.168.1.1")]
    [InlineData("::", "192.168.1.1")]
    [InlineData("10.0.0.2", "10.0.0.1")]
    [InlineData("172.16.0.2", null)]
    public void The_router_is_a_gateway_in_the_subnet_of_the_listening_address(string listen, string? router)
    {
        (string Gateway, string Local, int Bits)[] routes = [("fe80::1", "192.168.1.2", 24), ("0.0.0.0", "10.0.0.2", 0),
            ("192.168.1.1", "2001:db8::2", 64), ("192.168.1.1", "172.16.0.2", 24), ("192.168.1.1", "192.168.1.2", 24),
            ("10.0.0.1", "10.0.0.2", 8)];
        Assert.Equal(router, NatSockets.Choose(IPAddress.Parse(listen), routes.Select(
            one => (IPAddress.Parse(one.Gateway), IPAddress.Parse(one.Local), one.Bits)))?.Address.ToString());
    }

    [Fact]
    public async Task A_datagram_is_repeated_and_only_the_routers_answer_is_read()
    {
        using UdpClient router = new(new IPEndPoint(IPAddress.Loopback, 0)),
            neighbour = new(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        using var limit = new CancellationTokenSource(Hang.Limit);
        var answering = AnswerAsync();
        byte[]? answer = null;
        // On a busy machine, one call may end before the answer is sent.
        while (answer is null)
        {
            answer = await new NatSockets(IPAddress.Any).AskAsync(Loopback,
                ((IPEndPoint)router.Client.LocalEndPoint!).Port, null, [7], static one => one is [] ? null : one,
                limit.Token);
        }
        Assert.Equal([2], answer);
        await limit.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => answering);

        async Task AnswerAsync()
        {
            var seen = new HashSet<IPEndPoint>();
            while (true)
            {
                var from = (await router.ReceiveAsync(limit.Token)).RemoteEndPoint;
                if (seen.Add(from))
                    continue;
                await neighbour.SendAsync(new byte[] { 1 }, from, limit.Token);
                await router.SendAsync(Array.Empty<byte>(), from, limit.Token);
                await router.SendAsync(new byte[] { 2 }, from, limit.Token);
            }
        }
    }

    [Theory]
    [InlineData("500 Error", Upnp.DocumentBytesMax, Upnp.DocumentBytesMax)]
    [InlineData("200 OK", Upnp.DocumentBytesMax + 1, null)]
    [InlineData("302 Found\r\nLocation: /other", 3, 3)]
    [InlineData("nonsense", 3, null)]
    public async Task A_response_is_bounded_and_no_redirect_is_followed(string status, int sent, int? read)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var fetch = FetchAsync(server, Hang.Limit);
        using (var client = await server.AcceptTcpClientAsync())
        {
            using var request = new StreamReader(client.GetStream());
            while (await request.ReadLineAsync() is not (null or ""))
                continue;
            await client.Client.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\n\r\n{new string('x', sent)}"));
        }
        Assert.Equal(read, (await fetch)?.Length);
    }

    [Fact]
    public async Task A_router_that_never_responds_is_given_up()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        Assert.Null(await FetchAsync(server, TimeSpan.FromMilliseconds(50)).WaitAsync(Hang.Limit));
    }

    static Task<byte[]?> FetchAsync(TcpListener server, TimeSpan max)
        => new NatSockets(IPAddress.Any) { FetchMax = max }
            .FetchAsync(Loopback, new($"http://{server.LocalEndpoint}/"), null, CancellationToken.None);
}
