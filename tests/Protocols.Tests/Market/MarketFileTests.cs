using System.Text;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Market;

public sealed class MarketFileTests
{
    static readonly MarketFile Sample = new(new TestChain(7, recovery: 12).Genesis,
        [new Multiaddr(HostKind.Dns4, "n1.example", 8336, PeerId.FromEd25519(new byte[32]))]);

    [Fact]
    public void A_file_keeps_its_recovery_however_it_was_saved()
    {
        var saved = Encoding.UTF8.GetBytes("\uFEFF" + Sample.ToJson().ReplaceLineEndings("\r\n"));
        var read = MarketFile.Parse(TextFile.Read(saved));

        Assert.Equal(Sample.ToJson(), read.ToJson());
        Assert.Equal(12UL, read.Genesis.Recovery!.From);
    }

    [Fact]
    public void An_unusable_file_names_its_fault()
    {
        Refused("but a market file has", GenesisFile.ToJson(Sample.Genesis));
        Refused("at least one address", (Sample with { Nodes = [] }).ToJson());
        Refused("nodes[0]", (Sample with { Nodes = [Sample.Nodes[0].WithPeer(null)] }).ToJson());
        Refused("at most", Sample.ToJson().PadRight(MarketFile.BytesMax + 1));
        Refused("not valid JSON", """{"format":"\ud800"}""");

        static void Refused(string fault, string text) => Assert.Contains(
            fault, Assert.Throws<GenesisException>(() => MarketFile.Parse(text)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_mutated_file_is_read_or_refused() => Assert.All(
        Mutations.Of(Encoding.UTF8.GetBytes(Sample.ToJson())), bytes => Assert.True(
            Record.Exception(() => MarketFile.Parse(Encoding.UTF8.GetString(bytes))) is null or GenesisException));
}
