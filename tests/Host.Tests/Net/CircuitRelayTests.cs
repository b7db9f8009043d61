using QuilActors.Host.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Net;

/// <summary>Transports without listeners that meet at a relay.</summary>
public sealed class CircuitRelayTests
{
    [Theory]
    [InlineData(SecurityProtocol.Noise)]
    [InlineData(SecurityProtocol.Tls)]
    async Task A_circuit_authenticates_its_ends_carries_data_and_leaves_nothing(SecurityProtocol security)
    {
        await using TransportEnd target = new(1), source = new(2, null, security);
        await using var relay = new TestRelay(target.Transport.Self);
        await TestRelay.ReserveAsync(target.Transport, relay.Address);

        var outbound = await source.DialAsync(relay.CircuitTo(target.Transport.Self));
        var inbound = await target.AcceptAsync();
        Assert.Equal((target.Transport.Self, source.Transport.Self), (outbound.Remote, inbound.Remote));
        Assert.Equal(relay.Address.ToCircuit(), outbound.RemoteAddress);
        await Task.WhenAll(TestRelay.EchoAsync(outbound), TestRelay.EchoAsync(inbound));
        Assert.False(relay.End.Inbound.Reader.TryPeek(out _));

        inbound.Close("done");
        await relay.UntilAsync(reservations: 1, circuits: 0);
        await Eventually.TrueAsync(() => Task.FromResult(source.Transport.ConnectionCount == 0));
    }

    [Fact]
    public async Task The_reservation_returns_after_the_relay_restarts()
    {
        await using TransportEnd target = new(1), source = new(2);
        Multiaddr circuit;
        Task<string> closed;
        await using (var first = new TestRelay(target.Transport.Self))
        {
            await TestRelay.ReserveAsync(target.Transport, first.Address);
            circuit = first.CircuitTo(target.Transport.Self);
            closed = source.ClosedAsync(await source.DialAsync(circuit));
        }
        await using var second = new TestRelay(target.Transport.Self, circuit.Port);
        await closed;
        await second.UntilAsync(reservations: 1, circuits: 0);
        await TestRelay.EchoAsync(await source.DialAsync(circuit), 1_000);
    }

    [Fact]
    public async Task Strangers_reach_a_peer_only_while_it_is_served()
    {
        await using TransportEnd target = new(1), stranger = new(2);
        await using var relay = new TestRelay(PeerId.FromEd25519(new byte[32]));
        var circuit = relay.CircuitTo(target.Transport.Self);
        var client = await TestRelay.ReserveAsync(target.Transport, relay.Address, "quil.p2p.relay.allow");
        var refused = await Assert.ThrowsAsync<IOException>(() => stranger.DialAsync(circuit));
        Assert.Equal("the peer has no reservation at the relay", refused.Message);
        await TestRelay.EchoAsync(await relay.End.DialAsync(circuit), 1_000);

        relay.Server.Serve([target.Transport.Self]);
        await Eventually.TrueAsync(() => Task.FromResult(client.Problem is null));
        var connection = await stranger.DialAsync(circuit);
        relay.Server.Serve([]);
        await stranger.ClosedAsync(connection);
    }

    [Fact]
    public async Task A_peer_port_in_place_of_the_relay_port_is_explained()
    {
        await using TransportEnd target = new(1), member = new(2);
        await TestRelay.ReserveAsync(target.Transport, member.Listen(), "quil.p2p.relay.listen");
    }

    [Fact]
    public async Task A_bad_request_ends_only_its_stream()
    {
        await using var client = new TransportEnd(1);
        await using var relay = new TestRelay(client.Transport.Self);
        using var limit = new CancellationTokenSource(Hang.Limit);
        var link = new RelayLink(
            client.Transport, await RelayDialer.DialAsync(client.Transport, relay.Address, limit.Token));

        await using var tooLong = link.Open(RelayMessage.HopId);
        await tooLong.SendAsync(new byte[RelayMessage.BytesMax + 1], limit.Token);
        await Assert.ThrowsAsync<IOException>(() => tooLong.ReceiveAsync(limit.Token));
        Assert.Equal(RelayStatus.MalformedMessage, await AskAsync(RelayMessageKind.Connect));
        Assert.Equal(RelayStatus.UnexpectedMessage, await AskAsync(RelayMessageKind.Status));
        Assert.Equal(RelayStatus.Ok, await AskAsync(RelayMessageKind.Reserve));

        async Task<RelayStatus> AskAsync(RelayMessageKind kind)
        {
            await using var stream = link.Open(RelayMessage.HopId);
            return (await RelayDialer.AskAsync(stream, new RelayMessage(kind), limit.Token)).Status;
        }
    }
}
