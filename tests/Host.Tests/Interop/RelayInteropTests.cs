using QuilActors.Actors.Net;
using QuilActors.Crypto.Sodium;
using QuilActors.Host.Tests.Net;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Tests.Interop;

/// <summary>Circuit relay v2 with js-libp2p as the source, the target and the relay.</summary>
[Collection("js")]
[Trait("net", "js")]
[Trait("speed", "slow")]
public sealed class RelayInteropTests
{
    [InteropFact]
    public async Task Js_reaches_a_node_without_a_listener_through_our_relay()
    {
        await using var node = new NetNode(2, new NetSettings { Listen = [] });
        await using var relay = new TestRelay(node.Id);
        await TestRelay.ReserveAsync(node.Transport, relay.Address);
        await using var js = await JsPeer.StartAsync("v3", "--relay", "client");
        await js.CommandAsync(new { cmd = "ping", addr = relay.CircuitTo(node.Id).ToString(), n = 3 });
        Assert.Equal(js.Id, (await node.Inbox.ExpectAsync<PeerIdentified>()).Peer);
    }

    [InteropFact]
    public async Task Js_reserves_at_our_relay_and_we_reach_it()
    {
        var seed = new byte[32];
        await using var relay = new TestRelay(PeerId.FromEd25519(Ed25519.PublicKeyFromSeed(seed)));
        await using var js = await JsPeer.StartAsync("v3", "--relay", "client",
            "--seed", Convert.ToHexStringLower(seed), "--listen", relay.Address.ToCircuit().ToString());
        await using var source = new TransportEnd(2);
        Assert.Equal(relay.CircuitTo(js.Id), js.Address);
        await TestRelay.EchoAsync(await source.DialAsync(js.Address), 1 << 20);
    }

    [InteropTheory]
    [InlineData("server", null, 1 << 20)]
    [InlineData("limited", "use a relay without limits", 1_000)]
    public async Task Our_peers_meet_at_a_js_relay(string mode, string? problem, int bytes)
    {
        await using var js = await JsPeer.StartAsync("v3", "--relay", mode);
        await using TransportEnd target = new(1), source = new(2);
        await TestRelay.ReserveAsync(target.Transport, js.Address, problem);
        var connection = await source.DialAsync(js.Address.ToCircuit().WithPeer(target.Transport.Self));
        await TestRelay.EchoAsync(connection, bytes);
    }
}
