using QuilActors.Actors.Servers;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Host.Servers;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Settings;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using static QuilActors.Actors.Servers.SettingsSync;

namespace QuilActors.Cli.Tests.Server;

/// <summary>Servers with real files and one table, without nodes.</summary>
public sealed class SharedSettingsTests : IDisposable
{
    const string Calls = "quil.apps.calls", Ports = "quil.apps.tcp-ports", Sandbox = "quil.apps.sandbox";

    static readonly ServerSettings Plain = new("a.example", "ops@a.example", new("https://ca.example/dir"), null, []);

    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;
    readonly MemoryTable _table = new();
    readonly List<Machine> _servers = [];
    readonly HashSet<Bytes32> _unready = [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Changes_through_two_servers_reach_all_and_a_repetition_restarts_none()
    {
        var (first, second, _) = (Add(), Add(), Add());
        await first.SetAsync($"{Calls}=8");
        await second.SetAsync("quil.apps={tcp-ports=[2222]}");
        Assert.Equal(3, await SettleAsync());
        Assert.All(_servers, one => Assert.Equal(("8", "[2222]"), (one[Calls], one[Ports])));

        await second.SetAsync($"{Calls}=8");
        Assert.Equal(0, await SettleAsync());
        await first.SetAsync($"{Ports}=");
        await SettleAsync();
        Assert.All(_servers, one => Assert.Equal(("8", "[]"), (one[Calls], one[Ports])));
        Assert.Empty(_servers.SelectMany(one => one.Issues()));
    }

    [Fact]
    public async Task Servers_restart_one_at_a_time_and_keep_their_majority()
    {
        var (first, second, third) = (Add(), Add(), Add());
        await first.SetAsync($"{Calls}=8");
        _unready.Add(third.Key);
        Assert.Equal(Next.Poll, await first.StepAsync());
        Assert.Contains("only 1 of 3", Assert.Single(first.Issues()).Message);

        Assert.Equal(Next.Restart, await third.StepAsync());
        Assert.Equal(Next.Poll, await third.StepAsync());
        _unready.Clear();
        Assert.Equal(Next.Poll, await first.StepAsync());
        Assert.Equal(Next.Watch, await third.StepAsync());
        Assert.Equal(Next.Restart, await first.StepAsync());

        Assert.Equal(Next.Poll, await second.StepAsync());
        _table.Skip(TimeSpan.FromMilliseconds(SettingsService.RestartMsMax));
        Assert.Equal(Next.Restart, await second.StepAsync());
    }

    [Fact]
    public async Task The_first_sync_keeps_the_values_of_each_server_and_shows_the_difference()
    {
        var first = Add(Plain with { Sets = [$"{Calls}=8"] });
        var second = Add(Plain with { Sets = [$"{Calls}=9"] });
        Assert.Equal(0, await SettleAsync());
        await first.SetAsync($"{Ports}=[2222]");
        await SettleAsync();
        Assert.Equal(("8", "9"), (first[Calls], second[Calls]));
        Assert.Contains(Calls, Assert.Single(second.Issues()).Message);

        await first.SetAsync($"{Calls}=8");
        Assert.Equal((1, "8"), (await SettleAsync(), second[Calls]));
    }

    [Fact]
    public async Task The_site_file_wins_and_a_broken_one_stops_no_node()
    {
        var server = Add(site: $"{Calls} = 5");
        await server.SetAsync($"{Calls}=8");
        Assert.Equal((0, "5"), (await SettleAsync(), server[Calls]));
        Assert.Contains("site.conf", Assert.Single(server.Issues()).Message);

        await File.WriteAllTextAsync(server.Site, "quil {");
        await server.SetAsync($"{Ports}=[2222]");
        Assert.Equal(0, await SettleAsync());
        Assert.Contains("site.conf", server.Sync.Applied.Problem);
        await File.WriteAllTextAsync(server.Site, "");
        Assert.Equal((1, "8", "[2222]"), (await SettleAsync(), server[Calls], server[Ports]));
    }

    [Fact]
    public async Task Init_shares_its_options_and_the_listed_settings_only()
    {
        var first = Add();
        await SettleAsync();
        var edited = Plain with { Domain = "b.example", Sets = ["quil.apps={calls=8, sandbox=off}"] };
        var second = Add(edited.EditedFrom(Plain, []));
        var joined = Add(edited.ForNewServer());
        await SettleAsync();
        Assert.All(_servers, one => Assert.Equal(("b.example", "8"), (one[SharedPaths.Domain], one[Calls])));
        Assert.Equal(("on", "off", "on"), (first[Sandbox], second[Sandbox], joined[Sandbox]));
        Assert.Equal([Sandbox], edited.NotCopied());
    }

    [Theory]
    [InlineData("quil.apps.sandbox=off", "not a shared setting")]
    [InlineData("quil.apps={calls=8, cgroup=x}", "quil.apps.cgroup is not")]
    [InlineData("quil.admin.allow-write=on", "not a shared setting")]
    [InlineData("quil.apps.domain=b.example", "--domain")]
    [InlineData("quil.acme.names=[s3.example]", "does not name a.example")]
    [InlineData("quil.apps.calls=1", "quil.apps.calls")]
    [InlineData("quil.apps.calls", "path=value")]
    [InlineData("quil.apps={}", "sets nothing")]
    [InlineData("quil.gateway.region=${?REGION}", "substitution")]
    [InlineData("quil={include \"other.conf\"}", "include")]
    public async Task A_wrong_pair_changes_nothing(string pair, string cause)
    {
        var server = Add();
        var refusal = await Assert.ThrowsAsync<Refusal>(() => server.SetAsync($"{Ports}=[2222]", pair));
        Assert.Contains(cause, refusal.Message);
        Assert.Equal(0, await SettleAsync());
    }

    [Fact]
    public async Task A_server_ignores_an_unlisted_path_in_the_table()
    {
        var server = Add();
        await _table.AskAsync(SettingsCalls.Change(
            new(Plain.SharedValues(), new Dictionary<string, string?> { [Sandbox] = "off", [Calls] = "8" })));
        Assert.Equal((1, "on"), (await SettleAsync(), server[Sandbox]));
    }

    [Fact]
    public async Task A_restored_server_gets_the_settings_from_the_rows()
    {
        var lost = Add(Plain with { Sets = [$"{Calls}=8"] });
        await lost.SetAsync($"{Ports}=[2222]");
        await lost.StepAsync();
        var saved = NetworkSettings.Decode(Assert.Single(PortableRows.Of(_table.Rows)).Value!);
        var fromBackup = Add(ServerSettings.Placeholder.Matching(saved));
        Assert.Equal(("a.example", "8"), (fromBackup[SharedPaths.Domain], fromBackup[Calls]));

        var fromHolders = Add(Plain.EditedFrom(null, []));
        Assert.Equal((1, "8", "[2222]"), (await SettleAsync(), fromHolders[Calls], fromHolders[Ports]));
    }

    [Fact]
    public void The_manual_lists_the_shared_settings_and_each_exists()
    {
        var listed = File.ReadLines(Checkout.PathOf("docs/operations/servers.md"))
            .Where(line => line.StartsWith("| `quil.", StringComparison.Ordinal))
            .Select(line => line.Split('`').Where((_, at) => at % 2 == 1).ToList())
            .SelectMany(words => words.Skip(1).Select(key => $"{words[0]}.{key}"));
        Assert.Equal(SharedPaths.Settable.Order(), listed.Order());
        Assert.Empty(SharedPaths.Settable.Except(Add().Running.Listing.Select(row => row.Path)));
    }

    [Fact]
    public void The_second_format_of_the_file_is_read() => Assert.Equal(
        (Plain with { Revision = 7, Unsent = [Calls] }).ToJson(), ServerSettings.Parse("""
        {"domain":"a.example","email":"ops@a.example","acmeDirectory":"https://ca.example/dir","acmeRoots":null,
         "sets":[],"revision":7,"unsent":["quil.apps.calls"]}
        """u8, "the sample").ToJson());

    [Fact]
    public void Only_a_server_has_the_production_timings_on_a_devnet()
    {
        var (server, lostAfter) = (Add(site: "quil.storage.lost-after = 2h"), TimeSpan.FromHours(2));
        Assert.Equal(StorageTuning.Mainnet with { LostAfter = lostAfter }, Tuning());
        File.Delete(Path.Combine(_folder, "n1", ServerSettings.FileName));
        Assert.Equal(StorageTuning.Devnet with { LostAfter = lostAfter }, Tuning());

        StorageTuning Tuning() => Host.Node.TuningOf(server.Running, ConsensusProfile.Devnet);
    }

    [Fact]
    public void A_server_of_a_secure_network_keeps_the_full_pace()
    {
        var settings = Add().Running;
        Assert.True(Host.Node.SlowsWhenIdle(settings, ConsensusProfile.Devnet));
        Assert.False(Host.Node.SlowsWhenIdle(settings, ConsensusProfile.Mainnet));
    }

    Machine Add(ServerSettings? settings = null, string site = "")
    {
        _servers.Add(new(this, (byte)(_servers.Count + 1), settings ?? Plain, site));
        _table.Members = new(_servers.Count, [.. _servers.Select(one => one.Key)]);
        return _servers[^1];
    }

    /// <returns>The number of restarts.</returns>
    async Task<int> SettleAsync()
    {
        var restarts = 0;
        foreach (var server in Enumerable.Repeat(_servers, 2 * _servers.Count).SelectMany(all => all))
            restarts += await server.StepAsync() == Next.Restart ? 1 : 0;
        return restarts;
    }

    sealed class Machine
    {
        readonly SharedSettingsTests _test;
        readonly NodeLayout _node;

        public Machine(SharedSettingsTests test, byte number, ServerSettings settings, string site)
        {
            var layout = ServerHome.LayoutOf(Path.Combine(test._folder, $"n{number}"), $"n{number}");
            (_test, _node, Site) = (test, layout.Nodes[^1], Path.Combine(layout.Home, "site.conf"));
            Key = new(Enumerable.Repeat(number, Bytes32.Length).ToArray());
            DevnetSetup.WriteConfig(_node, [], null, layout);
            ServerHome.Configure(layout.Home, _node.Name, settings, []);
            File.WriteAllText(Site, site);
            (Running, Sync) = Start();
        }

        public Bytes32 Key { get; }

        public string Site { get; }

        public NodeSettings Running { get; private set; }

        public SettingsSync Sync { get; private set; }

        public string this[string path] => Running.Listing.Single(row => row.Path == path).Value;

        public IEnumerable<HealthIssue> Issues() => FollowedSettings.IssuesOf(Sync, _node.Name);

        public async Task SetAsync(params string[] pairs)
            => await Sync.ChangeAsync(pairs, await Sync.SyncAsync(), default);

        public async Task<Next> StepAsync()
        {
            var next = await Sync.StepAsync();
            if (next == Next.Restart)
                (Running, Sync) = Start();
            return next;
        }

        (NodeSettings, SettingsSync) Start() => (Load(), new(new SettingsFiles(Load(), Load, Site),
            _test._table.AskAsync, Key, () => Task.FromResult(_test._unready.ToArray())));

        NodeSettings Load() => SettingsLoader.Read(SettingsLoader.LoadTree([_node.ConfigFile, Site], [], _ => null));
    }
}
