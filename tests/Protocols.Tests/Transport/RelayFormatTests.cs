using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Transport;

/// <summary>Relay messages and circuit addresses.</summary>
public sealed class RelayFormatTests
{
    static readonly PeerId Relay = PeerOf(1), Target = PeerOf(2);
    static readonly Multiaddr Direct = new(HostKind.Ip4, "10.1.2.3", 1);
    static readonly Multiaddr Circuit = Direct.WithPeer(Relay).ToCircuit();
    static readonly RelayMessage Connect = new(RelayMessageKind.Connect, Target);
    static readonly RelayMessage Ok = RelayMessage.Answer(RelayStatus.Ok);

    static int Rounds => Tier.Count(fast: 2_000, all: 50_000, soak: 1_000_000);

    [Fact]
    public void Messages_have_the_bytes_that_libp2p_defines()
    {
        Assert.Equal("0800", Hex(new RelayMessage(RelayMessageKind.Reserve).EncodeHop()));
        Assert.Equal("080112280a26" + Hex(Target.Bytes), Hex(Connect.EncodeHop()));
        Assert.Equal("080012280a26" + Hex(Target.Bytes), Hex(Connect.EncodeStop()));
        Assert.Equal("08022864", Hex(Ok.EncodeHop()));
        Assert.Equal("08012064", Hex(Ok.EncodeStop()));
        Assert.Equal("08021a0c08071208040a0102030600012864", Hex(RelayMessage.EncodeGrant(7, [Direct])));
        Assert.True(RelayMessage.ReadHop(Convert.FromHexString("0802220208782864"))!.IsLimited);
        Assert.Equal(Ok, RelayMessage.ReadHop(Convert.FromHexString("0802220208002864")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("08")]
    [InlineData("0803")]
    [InlineData("0801")]
    [InlineData("080112030a0100")]
    public void A_hop_message_without_a_known_type_or_a_valid_peer_is_malformed(string hex)
        => Assert.Null(RelayMessage.ReadHop(Convert.FromHexString(hex)));

    [Fact]
    public void A_mutated_message_is_refused_or_survives_encoding()
    {
        var mutator = new Mutator(1);
        byte[][] samples =
            [Connect.EncodeHop(), Connect.EncodeStop(), Ok.EncodeStop(), RelayMessage.EncodeGrant(7, [Direct])];
        var (hops, stops) = (0, 0);
        for (var round = Rounds; round > 0; round--)
        {
            var bytes = mutator.Next(samples);
            if (RelayMessage.ReadHop(bytes) is { IsLimited: false } hop)
            {
                Assert.Equal(hop, RelayMessage.ReadHop(hop.EncodeHop()));
                hops++;
            }
            if (RelayMessage.ReadStop(bytes) is { } stop)
            {
                Assert.Equal(stop, RelayMessage.ReadStop(stop.EncodeStop()));
                stops++;
            }
        }
        Assert.InRange(Math.Min(hops, stops), 1, Rounds - 1);
    }

    [Fact]
    public void A_circuit_address_names_exactly_one_relay()
    {
        var address = Circuit.WithPeer(Target);
        Assert.Equal($"{Direct}/p2p/{Relay}/p2p-circuit/p2p/{Target}", address.ToString());
        Assert.Equal($"040a010203060001a50326{Hex(Relay.Bytes)}a202a50326{Hex(Target.Bytes)}", Hex(address.Encode()));
        Assert.NotEqual(Direct, Circuit);
        Assert.False(Multiaddr.TryParse($"{Direct}/p2p-circuit/p2p/{Target}", out _));
        Assert.False(Multiaddr.TryParse($"{address}/p2p-circuit", out _));
        Assert.False(Multiaddr.TryDecode([.. Direct.Encode(), 0xa2, 0x02], out _));
        Assert.False(Multiaddr.TryDecode([.. address.Encode(), 0xa2, 0x02], out _));
    }

    [Fact]
    public void A_mutated_circuit_address_is_refused_or_has_one_binary_and_one_text_form()
    {
        var (mutator, accepted) = (new Mutator(2), 0);
        byte[][] samples = [Circuit.Encode(), Circuit.WithPeer(Target).Encode()];
        for (var round = Rounds; round > 0; round--)
        {
            var bytes = mutator.Next(samples);
            if (!Multiaddr.TryDecode(bytes, out var address) || address.Relay is null)
                continue;
            accepted++;
            Assert.Equal(bytes, address.Encode());
            Assert.True(Multiaddr.TryParse(address.ToString(), out var parsed));
            Assert.Equal(address, parsed);
        }
        Assert.InRange(accepted, 1, Rounds - 1);
    }

    [Fact]
    public void A_circuit_address_is_advertised_after_the_direct_ones_and_is_never_dropped_for_them()
    {
        Multiaddr[] listening = [.. Enumerable.Range(1, 20).Select(port => Direct with { Port = (ushort)port })];
        Assert.Equal(listening.Take(OwnAddresses.Max - 1).Append(Circuit),
            OwnAddresses.For(Reach.Site, [Circuit], listening, [], []));
        Assert.Empty(OwnAddresses.For(Reach.Everywhere, [Circuit], listening, [], []));
    }

    [Fact]
    public void A_relay_is_not_mistaken_for_our_observed_address()
    {
        var observed = new ObservedAddresses();
        observed.OnTold(PeerOf(3), Circuit, Direct);
        observed.OnTold(PeerOf(4), Circuit with { Host = "10.1.2.4" }, Direct);
        Assert.Empty(observed.Believed);
    }

    internal static PeerId PeerOf(int seed) => PeerId.FromEd25519([.. new byte[28], .. BitConverter.GetBytes(seed)]);

    static string Hex(ReadOnlyMemory<byte> bytes) => Convert.ToHexStringLower(bytes.Span);
}
