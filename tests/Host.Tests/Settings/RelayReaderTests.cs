using QuilActors.Hocon;
using QuilActors.Host.Settings;

namespace QuilActors.Host.Tests.Settings;

public sealed class RelayReaderTests
{
    const string Id = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq";
    const string Key = "1ed1e8fae2c4a144b8be8fd4b47bf3d3b34b871c3cacf6010f0e42d474fce27e";
    const string Relay = "/ip4/10.0.0.1/tcp/8338/p2p/" + Id;

    [Fact]
    public void By_default_a_node_listens_and_has_no_relay()
        => Assert.True(Load() is { IsListening: true, Relay: null, Relays: [] });

    [Theory]
    [InlineData(Relay)]
    [InlineData(Relay + "/p2p-circuit")]
    public void A_node_without_a_listener_announces_its_circuit_address(string relay)
    {
        var net = Node.Net(Load("listen=off", $"relays=\"{relay}\""));
        Assert.Empty(net.Listen);
        Assert.Equal(Relay + "/p2p-circuit", Assert.Single(net.Announce).ToString());
    }

    [Theory]
    [InlineData(Id)]
    [InlineData(Key)]
    [InlineData(Relay)]
    public void An_allowed_peer_is_named_by_its_id_key_or_address(string peer) => Assert.Equal(
        Id, Assert.Single(Load("relay.listen=\"0.0.0.0:8338\"", $"relay.allow=\"{peer}\"").Relay!.Allow).ToString());

    [Theory]
    [InlineData("relays", "/ip4/10.0.0.1/tcp/8338")]
    [InlineData("relays", Relay + "/p2p-circuit/p2p/" + Id)]
    [InlineData("announce", Relay + "/p2p-circuit")]
    [InlineData("relay.allow", "h1")]
    [InlineData("relay.listen", "on")]
    [InlineData("relay.listen", "0.0.0.0:8336")]
    public void A_wrong_value_is_refused_with_its_key(string key, string value) => Assert.Contains($"quil.p2p.{key}",
        Assert.Throws<SettingsException>(() => Load($"{key}=\"{value}\"")).Message, StringComparison.Ordinal);

    static P2pSettings Load(params string[] sets)
        => SettingsLoader.Read(SettingsLoader.LoadTree([], sets.Select(one => $"quil.p2p.{one}"), _ => null)).P2p;
}
