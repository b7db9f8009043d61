using System.Text;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Tests.Stripes;

public sealed class HolderSetupTests : IDisposable
{
    readonly DevnetLayout _layout = RealNodes.FreeLayout(Directory.CreateTempSubdirectory("quil-test-").FullName, 1);

    public HolderSetupTests() => DevnetSetup.Prepare(_layout);

    public void Dispose() => Directory.Delete(_layout.Home, recursive: true);

    [Fact]
    public async Task Init_writes_valid_settings_and_never_replaces_them()
    {
        var (genesis, data) = (Path.Combine(_layout.Home, "copy.json"), Path.Combine(_layout.Home, "dísk \"#2\""));
        await File.WriteAllTextAsync(genesis, await File.ReadAllTextAsync(_layout.GenesisFile), Encoding.Unicode);
        string[] options = ["--genesis", genesis, "--peer", "n1.example:8336", "--size", "2 TiB", "--data", data];
        Assert.Equal(ExitCode.Ok, (await InitAsync(options)).Exit);
        var key = NodeKeys.PeerOf(SettingsOf("h1").Node.KeyFile);
        Assert.Equal(ExitCode.Ok, (await InitAsync(options)).Exit);
        Assert.Equal(ExitCode.Conflict, (await InitAsync("--size", "1GB")).Exit);
        Assert.Empty(LocalHolders.Prepare(_layout, 1, null, _ => { }));

        var settings = SettingsOf("h1");
        Assert.Equal(HolderSettings.Default with { IsStandalone = true, SizeBytes = 2L << 40 }, settings.Holder);
        Assert.Equal((data, "0.0.0.0:8670"), (settings.Node.Data, settings.P2p.Listen.ToString()));
        Assert.Equal(key, NodeKeys.PeerOf(settings.Node.KeyFile));
        Assert.Single(GenesisSetup.Read(settings.Node.GenesisFile).MemberKeys);
        await InitAsync("--name", "h2");
        Assert.Equal("127.0.0.1:8672", SettingsOf("h2").P2p.Listen.ToString());
    }

    [Fact]
    public async Task Port_mapping_is_off_until_it_is_asked_for_and_needs_a_port_that_a_router_reaches()
    {
        string[] options = ["--peer", "n1.example:8336"];
        await InitAsync(options);
        Assert.False(SettingsOf("h1").Holder.MapsPort);
        Assert.Equal(ExitCode.Conflict, (await InitAsync([.. options, "--map-port", "--size", "1GB"])).Exit);
        Assert.Equal(ExitCode.Ok, (await InitAsync([.. options, "--map-port"])).Exit);
        Assert.Equal(ExitCode.Conflict, (await InitAsync(options)).Exit);
        Assert.True(SettingsOf("h1").Holder.MapsPort);
        Assert.False(SettingsOf("h1", "quil.holder.map-port=off").Holder.MapsPort);
        Assert.All((string[])["p2p.listen=off", "p2p.listen=\"127.0.0.1:8670\"", "holder.standalone=off"], set
            => Assert.Contains("quil.holder.map-port", Assert.Throws<SettingsException>(
                () => SettingsOf("h1", $"quil.{set}")).Message, StringComparison.Ordinal));

        Assert.Equal(ExitCode.Usage, (await InitAsync("--name", "h2", "--map-port", "--listen", "[::1]:8672")).Exit);
        await InitAsync("--name", "h2", "--map-port");
        Assert.Equal("0.0.0.0:8672", SettingsOf("h2").P2p.Listen.ToString());
    }

    [Fact]
    public async Task Init_for_a_market_copies_its_file_and_names_the_address_for_the_bond()
    {
        var (file, member) = (Path.Combine(_layout.Home, "m.json"), SettingsOf("n1").Node);
        var node = new Multiaddr(HostKind.Ip4, "192.0.2.1", 8336).WithPeer(NodeKeys.PeerOf(member.KeyFile));
        await File.WriteAllTextAsync(file, new MarketFile(GenesisSetup.Read(member.GenesisFile), [node]).ToJson());
        string[] options = ["--market", file, "--size", "2TiB", "--announce", "127.0.0.1:8670", "--price"];
        Assert.Equal(ExitCode.Usage, (await InitAsync([.. options, "2,5"])).Exit);
        Assert.Equal(ExitCode.Usage, (await InitAsync([.. options, "2.5", "--read-price", "free"])).Exit);
        var (exit, said) = await InitAsync(
            [.. options, "2.5", "--read-price", "0.5", "--cores", "4", "--fuel-price", "1"]);
        Assert.Equal(ExitCode.Ok, exit);
        Assert.Contains("the bond to send to", said, StringComparison.Ordinal);
        Assert.Contains("do not dial /ip4/127.0.0.1", said, StringComparison.Ordinal);
        var holder = SettingsOf("h1").Holder;
        Assert.Equal(20_000_000_000UL, holder.Price);
        Assert.Equal(4_000_000_000UL, holder.ReadPrice);
        Assert.Equal((4, 8_000_000_000UL), (holder.Cores, holder.FuelPrice));
        Assert.All((string[])["quil.holder.cores=257", "quil.holder.fuel-price=-1"],
            set => Assert.Throws<SettingsException>(() => SettingsOf("h1", set)));
        Assert.Equal(node, Assert.Single(MarketSetup.Read(holder.MarketFile!).Nodes));
        Assert.All((string[])["size=null", "price=-1", "read-price=-1", "standalone=off", "market-file=null"],
            set => Assert.Throws<SettingsException>(() => SettingsOf("h1", $"quil.holder.{set}")));
    }

    [Theory]
    [InlineData(true, "", true)]
    [InlineData(true, "--tickets ALWAYS --ticket-cores 3", true)]
    [InlineData(true, "--tickets off --ticket-cores 3", false)]
    [InlineData(true, "--tickets 1", false)]
    [InlineData(false, "--tickets off", true)]
    [InlineData(false, "--tickets bond", false)]
    [InlineData(false, "--ticket-cores 1", false)]
    public async Task Init_honours_the_options_for_tickets_or_refuses_them(bool isFair, string words, bool isTaken)
    {
        var (file, member) = (Path.Combine(_layout.Home, "m.json"), SettingsOf("n1").Node);
        var node = new Multiaddr(HostKind.Ip4, "127.0.0.1", 8336).WithPeer(NodeKeys.PeerOf(member.KeyFile));
        var genesis = GenesisSetup.Read(member.GenesisFile);
        genesis = genesis with { Profile = genesis.Profile with { IsFairLaunch = isFair } };
        await File.WriteAllTextAsync(file, new MarketFile(genesis, [node]).ToJson());

        var (exit, said) = await InitAsync(["--market", file, "--size", "1TiB", "--price", "1",
            .. words.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(isTaken ? ExitCode.Ok : ExitCode.Usage, exit);
        Assert.Equal(isTaken, Directory.Exists(Path.Combine(_layout.Home, "h1")));
        Assert.Equal(isFair && isTaken, said.Contains("it needs no coins", StringComparison.Ordinal));
        if (!isTaken)
            return;
        Assert.Equal(!isFair ? new TicketSettings(TicketGoal.Off, null)
            : new(TicketGoal.Always, words.Length == 0 ? null : 3), SettingsOf("h1").Holder.Tickets);
        Assert.All((string[])["tickets=sometimes", "ticket-cores=0"],
            set => Assert.Throws<SettingsException>(() => SettingsOf("h1", $"quil.holder.{set}")));
        if (words.Length > 0)
            return;
        // Repeating the command changes nothing, also for a holder whose settings name no goal.
        var config = Path.Combine(_layout.Home, "h1", "node.conf");
        var written = await File.ReadAllTextAsync(config);
        foreach (var text in (string[])[written, written.Replace(", tickets = always", "", StringComparison.Ordinal)])
        {
            await File.WriteAllTextAsync(config, text);
            Assert.Equal(ExitCode.Ok, (await InitAsync(["--market", file, "--size", "1TiB", "--price", "1"])).Exit);
            Assert.Equal(text, await File.ReadAllTextAsync(config));
        }
    }

    [Fact]
    public async Task Init_refuses_an_expired_market_file_and_an_existing_holder_keeps_its_own()
    {
        var (file, member) = (Path.Combine(_layout.Home, "m.json"), SettingsOf("n1").Node);
        var node = new Multiaddr(HostKind.Ip4, "127.0.0.1", 8336).WithPeer(NodeKeys.PeerOf(member.KeyFile));
        var (exit, said) = await InitWithFileOfAsync(2020);
        Assert.Equal((ExitCode.Failed, false), (exit, Directory.Exists(Path.Combine(_layout.Home, "h1"))));
        Assert.Contains("expired on 2020-01-01", said, StringComparison.Ordinal);

        Assert.Equal(ExitCode.Ok, (await InitWithFileOfAsync(2200)).Exit);
        (exit, said) = await InitWithFileOfAsync(2020);
        Assert.Equal((ExitCode.Ok, false), (exit, said.Contains("bond", StringComparison.Ordinal)));
        Assert.Equal(2200UL, MarketSetup.Read(SettingsOf("h1").Holder.MarketFile!).Checkpoint!.At.Number);

        async Task<(int Exit, string Said)> InitWithFileOfAsync(int year)
        {
            var market = new MarketFile(GenesisSetup.Read(member.GenesisFile), [node])
            {
                Checkpoint = new(default, new((ulong)year, default), new(new DateTime(year, 1, 1).Ticks), [default]),
            };
            await File.WriteAllTextAsync(file, market.ToJson());
            return await InitAsync("--market", file, "--size", "2TiB", "--price", "3");
        }
    }

    [Theory]
    [InlineData("--price", "3", "needs --market")]
    [InlineData("--read-price", "3", "needs --market")]
    [InlineData("--cores", "4", "needs --market")]
    [InlineData("--fuel-price", "1", "needs --cores")]
    [InlineData("--market", "market.json", "needs a --size")]
    [InlineData("--size", "1kB", "at least 2 MiB")]
    [InlineData("--name", "../h1", "cannot name a holder")]
    [InlineData("--name", "n2", "cannot name a holder")]
    [InlineData("--account", "abc", "64 hex digits")]
    [InlineData("--listen", "8670", "with a port")]
    [InlineData("--peer", "n1.example", "with a port")]
    public async Task Init_explains_a_wrong_option_and_writes_nothing(string option, string value, string message)
    {
        var before = Directory.GetDirectories(_layout.Home);
        var (exit, error) = await InitAsync(option, value);
        Assert.Equal(ExitCode.Usage, exit);
        Assert.Contains(message, error, StringComparison.Ordinal);
        Assert.Equal(before, Directory.GetDirectories(_layout.Home));
    }

    [Fact]
    public void A_home_keeps_its_holders_and_their_size()
    {
        Assert.Empty(LocalHolders.Prepare(_layout, null, null, e => throw e));
        var first = LocalHolders.Prepare(_layout, 2, 5_000_000, e => throw e);
        Assert.Equal(first, LocalHolders.Prepare(_layout, null, null, e => throw e));
        Assert.All(LocalHolders.Prepare(_layout, 3, null, e => throw e),
            holder => Assert.Equal(5_000_000, SettingsOf(holder.Name).Holder.SizeBytes));
    }

    [Fact]
    public void Storage_settings_override_the_profile_one_by_one()
    {
        Assert.Equal(StorageTuning.Mainnet with { LostAfter = TimeSpan.FromHours(2) },
            SettingsOf("n1", "quil.storage.lost-after=2h").Steward.Over(StorageTuning.Mainnet));
        Assert.All((string[])["storage.rate=0", "storage.lost-after=0s", "holder.size=1kB", "holder.account=x"],
            set => Assert.Throws<SettingsException>(() => SettingsOf("n1", $"quil.{set}")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_missing_or_other_disk_is_refused_until_it_is_accepted(bool isRecorded)
    {
        LocalHolders.Prepare(_layout, 1, null, e => throw e);
        var (settings, config) = (SettingsOf("h1"), Path.Combine(_layout.Home, "h1", "node.conf"));
        var (store, data) = (StoreMarkFiles.Of(settings), settings.Node.Data);
        SecretFile.Write(settings.Admin.TokenFile, "written at the first start"u8);
        if (!isRecorded)
            File.Delete(store.MarkerFile);
        Directory.Move(data, data + ".unmounted");

        var (exit, error) = await RunAsync("run", "--config", config);
        Assert.Equal(ExitCode.Integrity, exit);
        Assert.Contains($"quil holder accept-disk --config {config}", error, StringComparison.Ordinal);
        Assert.Empty(LocalHolders.Prepare(_layout, 1, null, _ => { }));
        Assert.Equal(ExitCode.Usage, (await RunAsync("holder", "accept-disk")).Exit);
        Assert.False(Directory.Exists(data));

        Assert.Equal(ExitCode.Ok, (await RunAsync("holder", "accept-disk", "--node", "h1")).Exit);
        store.Require();
        Directory.Delete(data, recursive: true);
        Directory.Move(data + ".unmounted", data);
        var refusal = Assert.Throws<SetupException>(store.Require);
        Assert.Contains("another store", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_store_without_an_identity_is_adopted()
    {
        LocalHolders.Prepare(_layout, 1, null, e => throw e);
        var store = StoreMarkFiles.Of(SettingsOf("h1"));
        SecretFile.Write(SettingsOf("h1").Admin.TokenFile, "written at the first start"u8);
        File.Delete(store.MarkerFile);
        File.Delete(Path.Combine(store.Folder, "store.id"));
        store.Require();
        Assert.Equal(Assert.NotNull(store.Found), store.Recorded);
    }

    [Fact]
    public void The_trash_can_be_turned_off_but_not_kept_for_years()
    {
        Assert.Equal(TimeSpan.Zero, SettingsOf("n1", "quil.holder.trash-time=0s").Holder.TrashTime);
        Assert.Throws<SettingsException>(() => SettingsOf("n1", "quil.holder.trash-time=400d"));
    }

    NodeSettings SettingsOf(string name, params string[] sets)
        => SettingsLoader.Read(SettingsLoader.LoadTree([Path.Combine(_layout.Home, name, "node.conf")], sets));

    Task<(int Exit, string Error)> InitAsync(params string[] options) => RunAsync(["holder", "init", .. options]);

    async Task<(int Exit, string Error)> RunAsync(params string[] words)
    {
        using var error = new StringWriter();
        var context = new CliContext(TextWriter.Null, error, name => name == "QUIL_HOME" ? _layout.Home : null);
        return (await CommandTree.RunAsync(context, words), error.ToString());
    }
}
