using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Postgres;

namespace QuilActors.Host.Tests.Settings;

public sealed class SettingsLoaderTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    [Fact]
    public void The_settings_in_force_are_listed_with_their_origin_and_without_secrets()
    {
        var rows = SettingsLoader.Read(SettingsLoader.LoadTree([], ["quil.admin.allow-write=on"], _ => null)).Listing;
        var written = rows.Single(row => row.Path == "quil.admin.allow-write");
        Assert.Equal("on", written.Value);
        Assert.StartsWith("--set", written.Origin, StringComparison.Ordinal);
        Assert.Contains(new("quil.p2p.security", "[noise, tls]", "default"), rows);
        Assert.Contains(new("quil.node.key-file", "./data/node.key", "default"), rows);
        var tree = SettingsLoader.LoadTree([], ["quil.vdf.access-token=canary"], _ => null);
        Assert.Equal("<redacted>",
            SettingsListing.Of(tree).Single(row => row.Path == "quil.vdf.access-token").Value);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    string Config(string text)
    {
        var path = Path.Combine(_folder, "node.conf");
        File.WriteAllText(path, text);
        return path;
    }

    static NodeSettings Load(string[] files, params string[] sets)
        => SettingsLoader.Read(SettingsLoader.LoadTree(files, sets, _ => null));

    [Fact]
    public void Reference_alone_resolves_and_every_key_is_read_by_a_reader()
    {
        var tree = SettingsLoader.LoadTree([], [], _ => null);
        var problems = new SettingsProblems();
        SettingsLoader.Read(tree, problems);
        Assert.Empty(problems.All());
    }

    [Fact]
    public void Relative_paths_are_relative_to_the_file_that_writes_them()
        => Assert.Equal(Path.Combine(_folder, "here"), Load([Config("quil.node.data = here")]).Node.Data);

    [Fact]
    public void The_order_of_securing_connections_is_a_setting()
    {
        Assert.Equal([SecurityProtocol.Noise, SecurityProtocol.Tls], Load([]).P2p.Security);
        Assert.Equal([SecurityProtocol.Tls], Load([], "quil.p2p.security=[tls]").P2p.Security);
        foreach (var wrong in new[] { "[]", "[tls, tls]", "[plain]" })
            Assert.Equal("quil.p2p.security", Assert.Throws<SettingsException>(
                () => Load([], $"quil.p2p.security={wrong}")).Problems[0].Path);
    }

    [Fact]
    public void An_address_of_a_peer_that_is_none_is_named()
    {
        var problem = Assert.Single(Assert.Throws<SettingsException>(
            () => Load([], "quil.p2p.bootstrap=[\"/ip4/1.2.3.4/tcp/1\", nonsense]")).Problems);
        Assert.Equal("quil.p2p.bootstrap", problem.Path);
        Assert.StartsWith("'nonsense': ", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_that_cannot_be_read_is_one_problem()
        => Assert.Equal("quil.blossomsub.heartbeat-interval", Assert.Single(Assert.Throws<SettingsException>(
            () => Load([], "quil.blossomsub.heartbeat-interval=1")).Problems).Path);

    [Theory]
    [InlineData("localhost:8600", "127.0.0.1:8600")]
    [InlineData("LocalHost:1", "127.0.0.1:1")]
    [InlineData("\"[::1]:8600\"", "[::1]:8600")]
    public void A_gateway_listens_on_an_address_or_on_this_machine(string written, string meant)
        => Assert.Equal(meant, Load([], $"quil.gateway.listen={written}").Gateway.Listen.ToString());

    [Fact]
    public void The_domain_of_buckets_is_a_name_without_a_port()
    {
        Assert.Equal("s3.example", Load([], "quil.gateway.domain=\"*.S3.Example\"").Gateway.Domain);
        var refused = Assert.Throws<SettingsException>(() => Load([], "quil.gateway.domain=\"s3.example:80\""));
        Assert.Contains("such as s3.example", Assert.Single(refused.Problems).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Gossip_and_score_of_the_reference_are_the_defaults_of_the_router()
    {
        var gossip = Load([]).Gossip;
        var defaults = new Protocols.BlossomSub.RouterSettings();
        Assert.Equal(defaults.ToString(), (gossip.Router with
        {
            DirectPeers = defaults.DirectPeers,
            Score = defaults.Score,
        }).ToString());
        Assert.Equal(defaults.Score.ToString(), (gossip.Router.Score with
        {
            AddressWhitelist = defaults.Score.AddressWhitelist,
        }).ToString());
        Assert.Equal(1, gossip.Verifiers);
    }

    [Fact]
    public void The_upstream_profile_scores_by_the_application_alone_and_wrong_settings_name_their_place()
    {
        var router = Load([], "quil.score.profile=upstream-2.0").Gossip.Router;
        Assert.Equal((0, 10, 0, 0), (router.Score.KeysCap, router.Score.ApplicationWeight, router.Score.AddressWeight,
            router.Score.BehaviourWeight));
        Assert.Equal((TimeSpan.FromSeconds(10), 0.1), (router.Score.DecayInterval, router.Score.DecayToZero));
        Assert.Equal((0, 0, 0), (router.KeyScore.MeshTimeWeight, router.KeyScore.FirstDeliveriesWeight,
            router.KeyScore.InvalidWeight));
        foreach (var (set, path) in new[]
        {
            ("quil.blossomsub.d=20", "quil.blossomsub"), ("quil.score.thresholds.gossip=1", "quil.blossomsub"),
            ("quil.blossomsub.direct-peers=[x]", "quil.blossomsub.direct-peers"),
            ("quil.score.address.whitelist=[x]", "quil.score.address.whitelist"),
        })
            Assert.Equal(path, Assert.Throws<SettingsException>(() => Load([], set)).Problems[0].Path);
    }

    [Fact]
    public void A_journal_in_postgres_is_a_setting_and_its_password_a_file()
    {
        Assert.Equal(JournalStoreSetting.Sqlite, Load([]).Journal.Store);
        var secret = Path.Combine(_folder, "password");
        SecretFile.Write(secret, "canary\n"u8);
        var journal = Load([Config("""
            quil.journal.store = postgres
            quil.journal.postgres { host = db.example, tls = verify-full, password-file = password }
            """)]).Journal;
        Assert.Equal(JournalStoreSetting.Postgres, journal.Store);
        Assert.Equal(
            new PostgresSettings("db.example", 5432, "quil", "quil", secret, PostgresTls.VerifyFull), journal.Postgres);
        var wrong = Assert.Throws<SettingsException>(() => Load([], "quil.journal.postgres.password=canary"));
        Assert.Equal("quil.journal.postgres.password", wrong.Problems[0].Path);
        Assert.DoesNotContain("canary", wrong.ToString(), StringComparison.Ordinal);
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.Throws<SettingsException>(() => Load([], $"quil.journal.postgres.password-file={secret}"));
    }

    [Fact]
    public void What_the_journal_keeps_is_told_by_frames_age_or_bytes()
    {
        KeepRule Keep(params string[] sets) => Load([], sets).Journal.Keep;
        Assert.Equal(new KeepRule(Bytes: 800 << 20), Keep());
        Assert.Equal(new KeepRule(Frames: 100_000), Keep("quil.journal.keep=100000 frames"));
        Assert.Equal(new KeepRule(Age: TimeSpan.FromDays(7)), Keep("quil.journal.keep=7 d"));
        Assert.Equal(new KeepRule(Bytes: 2L << 30), Keep("quil.journal.keep=2GiB"));
        Assert.True(Keep("quil.journal.keep=all").IsAll);
        foreach (var (text, fault) in new[]
        {
            ("7", "needs a unit: 100000 frames, 7 d, 800 MiB, or all"), ("10 frames", "must be at least 4096 frames"),
            ("-5000 frames", "must be at least 4096 frames"), ("5 m", "must be at least 1 h"),
            ("1 MiB", "must be at least 16 MiB"),
            ("7 weeks", "must be a count (100000 frames), an age (7 d), a size (800 MiB), or all"),
            ("none", "must be a count (100000 frames), an age (7 d), a size (800 MiB), or all"),
        })
        {
            var problem = Assert.Single(
                Assert.Throws<SettingsException>(() => Load([], $"quil.journal.keep={text}")).Problems);
            Assert.Equal(("quil.journal.keep", fault), (problem.Path, problem.Message));
        }
    }

    [Fact]
    public void A_set_pair_stands_above_a_file()
        => Assert.Equal(9999, Load([Config("quil.p2p.listen = \"127.0.0.1:1\"")], "quil.p2p.listen=127.0.0.1:9999")
            .P2p.Listen.Port);

    [Fact]
    public void The_environment_enters_where_the_reference_says_so()
        => Assert.Equal(["/ip4/1.2.3.4/tcp/1", "/ip4/1.2.3.5/tcp/1"], SettingsLoader.Read(
            SettingsLoader.LoadTree([], [], name => name == "QUIL_BOOTSTRAP"
                ? "/ip4/1.2.3.4/tcp/1, /ip4/1.2.3.5/tcp/1" : null)).P2p.Bootstrap);

    [Fact]
    public void Announced_addresses_are_written_as_listen_or_as_multiaddrs()
        => Assert.Equal(
            ["/ip4/203.0.113.7/tcp/8336", "/ip6/2001:db8::7/tcp/8336", "/dns/node.example/tcp/1", "/dns4/n1/tcp/2"],
            Load([Config("""
                quil.p2p.announce = ["203.0.113.7:8336", "[2001:db8::7]:8336", "node.example:1", "/dns4/n1/tcp/2"]
                """)]).P2p.Announce.Select(address => $"{address}"));

    [Theory]
    [InlineData("0.0.0.0:8336", "not an address that others can dial")]
    [InlineData("/ip6/::/tcp/1", "not an address that others can dial")]
    [InlineData("203.0.113.7", "must be an address with a port")]
    [InlineData("2001:db8::7", "must be an address with a port")]
    [InlineData("203.0.113.7:0", "needs a port")]
    [InlineData("203.0.113:8336", "must be an address with a port")]
    [InlineData("/ip4/1.2.3/tcp/1", "'1.2.3' is not a host of kind ip4")]
    [InlineData("/ip4/1.2.3.4/tcp/1/p2p/12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq", "after the port")]
    public void An_announced_address_that_nobody_can_dial_is_named_with_its_line(string text, string fault)
    {
        var file = Config($"quil.p2p {{\n  announce = [\"8.1.1.1:1\", \"{text}\"]\n}}");
        var problem = Assert.Single(Assert.Throws<SettingsException>(() => Load([file])).Problems);
        Assert.Equal(("quil.p2p.announce", 2), (problem.Path, problem.Origin.Line));
        Assert.Contains(fault, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void All_faults_are_reported_at_once_with_place_and_suggestion()
    {
        var file = Config("""
            quil {
              node { nmae = x }
              vdf { proof-workers = 0 }
              gateway { listen = nowhere }
            }
            """);
        var problems = Assert.Throws<SettingsException>(() => Load([file])).Problems;
        Assert.Equal(
            ["quil.node.nmae", "quil.vdf.proof-workers", "quil.gateway.listen"], problems.Select(p => p.Path));
        Assert.Contains("did you mean \"name\"?", problems[0].Message, StringComparison.Ordinal);
        Assert.Equal([2, 3, 4], problems.Select(p => p.Origin.Line));
    }

    [Fact]
    public void The_example_file_is_valid_and_its_paths_are_beside_it()
    {
        var file = Path.Combine(_folder, "node.conf");
        File.Copy(Path.Combine(Repository, "hocon", "node.conf"), file);
        var settings = Load([file]);
        Assert.Equal(Path.Combine(_folder, "data"), settings.Node.Data);
        Assert.Equal(Path.Combine(_folder, "quil.sock"), settings.Admin.Socket);
        Assert.Equal(8336, settings.P2p.Listen.Port);
    }

    [Fact]
    public void Each_key_of_the_reference_is_read_and_each_key_that_is_read_is_in_the_reference()
    {
        var tree = SettingsLoader.LoadTree([], [], _ => null);
        var problems = new SettingsProblems();
        SettingsLoader.Read(tree, problems);
        var written = new List<string>();
        Paths(tree, "", written);
        Assert.Equal(written.Order(StringComparer.Ordinal), problems.AskedPaths.Append("quil")
            .Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Each_key_of_the_reference_has_a_property_and_each_property_a_key()
    {
        var keys = new List<string>();
        Paths((HoconObject)SettingsLoader.LoadTree([], [], _ => null).Find("quil")!, "", keys);
        // Other tests compare gossip, score, comms, mix, apps, holder, storage and the keys of internal properties
        // with the reference. Links are no setting.
        string[] internalKeys =
        [
            "encryption", "queues", "files.scrub", "gateway.domain", "gateway.region", "gateway.signature-v2",
            "gateway.trusted-proxies", "mqtt.subscriptions-max", "p2p.relay", "acme", "admin.tls-listen", "audit",
            "tracing", "validator", "admin.trust-network-tokens", "dns", "builds", "host", "logs",
        ];
        Assert.Equal(
            Properties(typeof(NodeSettings), "")
                .Where(p => p is not ("gossip" or "links" or "comms" or "passphrasefile" or "mix"))
                .Order(StringComparer.Ordinal),
            keys.Where(k => k.Split('.')[0]
                    is not ("blossomsub" or "score" or "comms" or "mix" or "apps" or "holder" or "storage"))
                .Where(k => !internalKeys.Any(prefix => k.StartsWith(prefix, StringComparison.Ordinal)))
                .Select(k => k.Replace("-", "", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_domain_the_proxies_and_the_subscription_limit_reach_their_properties()
    {
        var set = SettingsLoader.Read(SettingsLoader.LoadTree([],
            [
                "quil.gateway.domain=s3.example", "quil.gateway.trusted-proxies=[\"10.0.0.0/24\"]",
                "quil.mqtt.subscriptions-max=7",
            ], _ => null));
        Assert.Equal(("s3.example", "10.0.0.0/24", 7),
            (set.Gateway.Domain, Assert.Single(set.Gateway.TrustedProxies).ToString(), set.Mqtt.SubscriptionsMax));
    }

    [Fact]
    public void Network_tokens_are_trusted_only_on_request()
    {
        Assert.Equal((false, true), (Trusts(), Trusts("quil.admin.trust-network-tokens=on")));

        static bool Trusts(params string[] sets)
            => SettingsLoader.Read(SettingsLoader.LoadTree([], sets, _ => null)).Admin.TrustsNetworkTokens;
    }

    [Fact]
    public void The_audit_keys_reach_their_properties_and_have_the_same_defaults()
    {
        Assert.Equal(new(), SettingsLoader.Read(SettingsLoader.LoadTree([], [], _ => null)).Audit);
        var tree = SettingsLoader.LoadTree([], ["quil.audit.data-access=on", "quil.audit.max-size=2MiB"], _ => null);
        Assert.Equal(new(true, 2 << 20), SettingsLoader.Read(tree).Audit);
    }

    [Fact]
    public void The_addresses_for_DNS_are_checked()
    {
        Assert.Null(Read("null"));
        Assert.Equal(["192.0.2.1", "2001:db8::1"], Read("""["192.0.2.1", "2001:DB8:0::1"]""")!);
        Assert.All(["[example.org]", "[\"0.0.0.0\"]", "[\"10.1\"]"],
            list => Assert.Throws<SettingsException>(() => Read(list)));

        static string[]? Read(string list) => SettingsLoader.Read(
            SettingsLoader.LoadTree([], [$"quil.dns.addresses={list}"], _ => null)).Dns.Addresses;
    }

    [Fact]
    public void Each_quota_of_queues_reaches_its_property_and_has_the_same_default()
    {
        Assert.Equal(new(), SettingsLoader.Read(SettingsLoader.LoadTree([], [], _ => null)).Queues);
        var tree = SettingsLoader.LoadTree([],
            ["quil.queues.quota.total=9MiB", "quil.queues.quota.queue=3MiB", "quil.queues.quota.user=4MiB"], _ => null);
        Assert.Equal(new(Total: 9 << 20, Queue: 3 << 20, User: 4 << 20), SettingsLoader.Read(tree).Queues);
    }

    [Fact]
    public void Each_key_of_the_scrub_reaches_its_property_and_has_the_same_default()
    {
        Assert.Equal(new(), SettingsLoader.Read(SettingsLoader.LoadTree([], [], _ => null)).Files.Scrub);
        var set = SettingsLoader.Read(SettingsLoader.LoadTree([],
            ["quil.files.scrub.enabled=false", "quil.files.scrub.rate=1MiB", "quil.files.scrub.interval=4m"],
            _ => null)).Files.Scrub;
        Assert.Equal((false, 1L << 20, 4), (set.IsEnabled, set.BytesPerSecond, set.Interval.Minutes));
    }

    [Fact]
    public void Each_key_of_holder_and_storage_reaches_its_property()
    {
        Assert.Equal(HolderSettings.Default, SettingsLoader.Read(SettingsLoader.LoadTree([], [], _ => null)).Holder);
        var set = SettingsLoader.Read(SettingsLoader.LoadTree([],
            [
                "quil.storage.rate=1MiB", "quil.storage.stripe-after=1m", "quil.storage.audit-interval=2m",
                "quil.storage.lost-after=3m", "quil.storage.delete-after=4m", "quil.storage.recovery-interval=5m",
                "quil.holder.standalone=on", $"quil.holder.account={new string('a', 64)}", "quil.holder.size=3MiB",
                "quil.holder.scrub-interval=6m",
            ], _ => null));
        var minute = TimeSpan.FromMinutes(1);
        Assert.Equal(new(1 << 20, minute, 2 * minute, 3 * minute, 4 * minute, 5 * minute), set.Steward);
        Assert.Equal(new(true, null, 3 << 20, 6 * minute), set.Holder with { Account = null });
        Assert.Equal(new string('a', 64), set.Holder.Account.ToString());
    }

    [Fact]
    public void Each_key_of_comms_reaches_its_property_and_has_that_one_s_default()
    {
        var usual = SettingsLoader.Read(SettingsLoader.LoadTree([], [], _ => null));
        Assert.Equal(new(), usual.Comms);
        Assert.Null(usual.PassphraseFile);
        var set = SettingsLoader.Read(SettingsLoader.LoadTree([],
            ["quil.comms.sessions-max=1", "quil.comms.outbox-max=2", "quil.comms.groups-max=3", "quil.comms.idle=4m"],
            _ => null)).Comms;
        Assert.Equal((1, 2, 3, 4), (set.SessionsMax, set.OutboxMax, set.Groups.GroupsMax, set.Idle.Minutes));
    }

    static void Paths(HoconObject fields, string above, List<string> into)
    {
        foreach (var key in fields.Keys)
        {
            var path = above.Length == 0 ? key : $"{above}.{key}";
            into.Add(path);
            if (fields.TryGet(key, out var value) && value is HoconObject inner)
                Paths(inner, path, into);
        }
    }

    static IEnumerable<string> Properties(Type settings, string above)
    {
        foreach (var property in settings.GetProperties().Where(p => p.Name != nameof(NodeSettings.Listing)))
        {
            var path = (above.Length == 0 ? "" : above + ".") + property.Name.ToLowerInvariant();
            yield return path;
            if (property.PropertyType.Namespace != settings.Namespace || property.PropertyType.IsEnum)
                continue;
            foreach (var inner in Properties(property.PropertyType, path))
                yield return inner;
        }
    }

    static string Repository
    {
        get
        {
            var folder = new DirectoryInfo(AppContext.BaseDirectory);
            while (!File.Exists(Path.Combine(folder.FullName, "QuilActors.sln")))
                folder = folder.Parent!;
            return folder.FullName;
        }
    }
}
