using System.Text;
using System.Text.Json;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Ledger;

public sealed class GenesisBalancesTests
{
    const string Peer = "QmXLp7XM2o5wrj26ao37DkhtbxAE1zKC9g9Zsm383jua9m";

    [VectorTheory("consensus/first_retro.json")]
    [InlineData("first_retro.json", 1047, 85_778_136,
        "347cadb323978f65b303883d124998611dccc3e3640747040bb7007619a98fc5")]
    [InlineData("retroactive_peers.json", 1048, 85_915_694,
        "1ffaecb5e06bfa01ada0a19b1a32b45a638754825f7a535fed9989b92d196293")]
    public void Published_files_give_the_published_root(string file, int records, int quil, string root)
    {
        var balances = Read(File.ReadAllBytes(SharedVectors.Path($"consensus/{file}")));
        Assert.Equal(records, balances.Items.Count);
        Assert.Equal((UInt128)quil, balances.Quil);
        Assert.Equal(root, balances.LedgerRoot.ToString());
    }

    [VectorFact("consensus/mainnet_genesis.json")]
    public void The_first_frame_of_the_mainnet_is_read_and_balances_are_none()
    {
        var genesis = MainnetGenesis.TryRead(File.ReadAllBytes(SharedVectors.Path("consensus/mainnet_genesis.json")))!;
        Assert.Equal((244_200UL, 160_000U, 5), (genesis.Frame, genesis.Difficulty, genesis.ArchivePeers.Count));
        Assert.Equal(new DateTimeOffset(2025, 4, 15, 14, 19, 19, 481, TimeSpan.Zero),
            DateTimeOffset.FromUnixTimeMilliseconds(genesis.TimestampMs));
        foreach (var other in (string[])["[]", "{", """{"rewards": []}""", """{"frame_number": "1"}"""])
            Assert.Null(MainnetGenesis.TryRead(Encoding.UTF8.GetBytes(other)));
    }

    [VectorFact("consensus/genesis_totals.json")]
    public void Totals_of_the_first_epoch_are_the_published_ones()
    {
        using var totals = JsonDocument.Parse(File.ReadAllBytes(SharedVectors.Path("consensus/genesis_totals.json")));
        var balances = Read(File.ReadAllBytes(SharedVectors.Path("consensus/first_retro.json")));
        Assert.Equal(Total("totalUnits"), $"{balances.Quil * Emission.UnitsPerQuil}");
        Assert.Equal(Total("totalSeniority"), $"{balances.Seniority}");
        Assert.Equal((Total("minReward"), Total("maxReward")), ($"{balances.Least}", $"{balances.Most}"));
        Assert.Equal("35807973f89ea0e42779cf9a0902808449db248e2dcd8ea7462006d87dd6c405",
            balances.Items[0].ToCoin().Id.ToString());

        string Total(string name) => totals.RootElement.GetProperty(name).GetString()!;
    }

    [Theory]
    [InlineData("""[{"peerId": "PEER", "reward": "5"}]""")]
    [InlineData("\uFEFF\r\n[ {\"reward\": 5, \"peerId\": \"PEER\", \"note\": {\"a\": [1]}}, ]\r\n")]
    public void A_file_may_be_written_as_people_write_it(string json)
    {
        var text = TextFile.Read(Encoding.UTF8.GetBytes(Filled(json)));
        Assert.Equal(5UL, Assert.Single(Read(Encoding.UTF8.GetBytes(text)).Items).Quil);
    }

    [Theory]
    [InlineData("", "line 1: not valid JSON")]
    [InlineData("[]", "the file contains no balances")]
    [InlineData("[\n1]", "line 2: a balance must be an object with a peer and an amount")]
    [InlineData("[\n{\"peerId\": \"PEER\"}]", "line 2: the amount is missing (reward)")]
    [InlineData("[{\"reward\": \"5\"}]", "line 1: the peer is missing (peerId or peer_id)")]
    [InlineData("[\n\n{\"peerId\": \"Qm\", \"reward\": \"5\"}]", "line 3: peerId is not a valid peer id")]
    [InlineData("[{\"peerId\": \"PEER\", \"reward\": \"0.5\"}]",
        "line 1: reward must be a whole number of QUIL from 1 to 1000000000000")]
    [InlineData("[{\"peerId\": \"PEER\", \"reward\": \"5\"},\n{\"peerId\": \"PEER\", \"reward\": \"5\"}]",
        "line 2: this peer already has a balance")]
    [InlineData("[{\"peerId\": \"PEER\", \"reward\": \"5\"}", "line 1: not valid JSON")]
    [InlineData("[{\"peerId\": \"PEER\", \"reward\": \"5\"}] x", "line 1: not valid JSON")]
    public void A_fault_is_named_with_its_line_and_nothing_is_read(string json, string expected)
    {
        Assert.False(GenesisBalances.TryRead(Encoding.UTF8.GetBytes(Filled(json)), out var balances, out var fault));
        Assert.Null(balances);
        Assert.Equal(expected, fault);
    }

    static string Filled(string json) => json.Replace("PEER", Peer, StringComparison.Ordinal);

    static GenesisBalances Read(byte[] json)
    {
        Assert.True(GenesisBalances.TryRead(json, out var balances, out var fault), fault);
        return balances;
    }
}
