using System.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Tests.Setup;

public sealed class LostKeysTests : IDisposable
{
    readonly DevnetLayout _layout = new(
        Directory.CreateTempSubdirectory("quil-test-").FullName, 3, DevnetLayout.DefaultBasePort)
    { HasTls = true };

    public LostKeysTests() => DevnetSetup.Prepare(_layout);

    public void Dispose() => Directory.Delete(_layout.Home, recursive: true);

    [Theory]
    [InlineData("keys/cluster.key")]
    [InlineData("keys/access.json")]
    [InlineData("keys/tls-ca.key")]
    [InlineData("n1/authority.key")]
    [InlineData("genesis.json")]
    public void A_missing_file_is_named_and_not_generated(string file)
    {
        DevnetSetup.Prepare(_layout, machines: 1);
        File.Delete(At(file));
        var refused = Assert.Throws<SetupException>(() => DevnetSetup.Prepare(_layout, machines: 2));
        Assert.Contains(At(file), refused.Message);
        Assert.Contains("backup", refused.Hint);
        Assert.False(File.Exists(At(file)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lost_node_gets_no_key_and_a_new_node_does(bool hasRoster)
    {
        DevnetSetup.Prepare(new DevnetLayout(_layout.Home, 4, _layout.BasePort));
        Directory.Delete(At("n3"), recursive: true);
        Directory.Delete(At("n4"), recursive: true);
        if (!hasRoster)
            File.Delete(At(Roster.FileName));
        var wider = new DevnetLayout(_layout.Home, 5, _layout.BasePort);
        DevnetSetup.Prepare(wider);
        Assert.Equal([true, true, false, false, true], wider.Nodes.Select(node => File.Exists(node.KeyFile)));
        File.Delete(At("devnet.json"));
        Assert.Equal(5, HomeKeys.NodeCount(_layout.Home));
    }

    [Fact]
    public void A_wrong_cluster_key_is_refused_by_the_home_and_by_the_data_folder()
    {
        DataFolder.Make(At("n1/data"));
        RequiredKeys.Check(SettingsOf("n1").Node);
        File.WriteAllText(_layout.ClusterKeyFile, new string('a', 64));
        Assert.Throws<SetupException>(() => RequiredKeys.Check(SettingsOf("n2").Node));
        File.Delete(At(RequiredKeys.FingerprintFile));
        Assert.Throws<SetupException>(() => RequiredKeys.Check(SettingsOf("n1").Node));
        Assert.Throws<SetupException>(() => DevnetSetup.Prepare(_layout));
    }

    [Fact]
    public async Task Lost_key_slots_are_refused_unless_the_journal_was_imported()
    {
        var (journal, data) = (new MemoryJournal(), _layout.Home);
        await using var slots = new KeySlotFile(At("empty.db"));
        await RequiredKeys.CheckKeySlotsAsync(slots, journal, data);
        await journal.Write([new("comms/identity", [new(1, 1, [1], 1001, "m", "w")], null, 0)]);
        await Assert.ThrowsAsync<SetupException>(() => RequiredKeys.CheckKeySlotsAsync(slots, journal, data));
        await RequiredKeys.AllowImportedJournalAsync(journal, data);
        await RequiredKeys.CheckKeySlotsAsync(slots, journal, data);
    }

    [Fact]
    public void Each_replacement_on_separate_machines_knows_the_current_addresses_of_the_others()
    {
        DevnetSetup.Prepare(_layout, [.. "192.0.2.1,192.0.2.2,192.0.2.3".Split(',').Select(IPAddress.Parse)]);
        foreach (var node in _layout.Nodes)
        {
            Assert.Throws<SetupException>(() => ReplacementSetup.RequireLost(node));
            Directory.Delete(node.Folder, recursive: true);
            var peers = ReplacementSetup.Create(_layout, node, Roster.Read(_layout.Home).Nodes[node.Name],
                node.Name == "n1" ? IPAddress.Parse("192.0.2.9") : null);
            Assert.Equal(_layout.Nodes.Except([node]).Select(one => NodeKeys.PeerOf(one.KeyFile)).Order(),
                peers.Order());
        }
        Assert.Equal(IPAddress.Any, SettingsOf("n3").P2p.Listen.Address);
        Assert.Contains("/ip4/192.0.2.9/", string.Concat(SettingsOf("n3").P2p.Bootstrap));
        // No founder is left.
        DevnetSetup.Prepare(_layout);
    }

    [Fact]
    public void A_node_knows_the_replaced_keys_of_its_home()
    {
        var lost = NodeKeys.PublicKeyOf(At("n3/node.key"));
        File.Delete(At("n3/node.key"));
        ReplacementSetup.Create(_layout, _layout.Nodes[2], lost, null);
        var watcher = new HomeWatcher(
            _layout.GenesisFile, GenesisSetup.Read(_layout.GenesisFile), NodeKeys.Read("n1", At("n1/node.key")));
        Assert.Equal([lost], watcher.ReplacedKeys);
    }

    [Fact]
    public void A_running_node_adopts_only_recoveries_that_add_to_its_own_and_lie_ahead()
    {
        var genesis = GenesisSetup.Read(_layout.GenesisFile);
        var watcher = new HomeWatcher(_layout.GenesisFile, genesis, NodeKeys.Read("n1", At("n1/node.key")));
        var first = new Recovery(genesis.Filter, 100, [.. genesis.MemberKeys.Take(2)]);
        var second = Recovery.After(first, genesis.Filter, 200, [genesis.MemberKeys[0]]);
        Assert.Contains("too late", Offer(first, 99));
        Assert.Null(genesis.Recovery);
        Assert.Null(Offer(first, 50));
        Assert.Contains("drops or changes", Offer(second with { Previous = null }, 150));
        Assert.Null(Offer(second, 150));
        Assert.Null(Offer(second, 250));
        Assert.Equal([200UL, 100UL], genesis.Recoveries.Select(one => one.From));
        Assert.Equal(second.ToJson(), GenesisSetup.Read(_layout.GenesisFile).Recovery!.ToJson());

        string? Offer(Recovery recovery, ulong head)
        {
            ReplacementSetup.WriteRecovery(_layout.Home, recovery);
            return watcher.ReadRecovery(head);
        }
    }

    string At(string path) => Path.Combine(_layout.Home, path);

    NodeSettings SettingsOf(string node)
        => SettingsLoader.Read(SettingsLoader.LoadTree([At($"{node}/node.conf")], [], _ => null));
}
