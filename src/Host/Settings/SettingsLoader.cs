using System.Net;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Hocon;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Postgres;

namespace QuilActors.Host.Settings;

/// <summary>Reads the settings of a node: the embedded reference.conf, then files, then <c>--set</c> pairs. Reading
/// continues after an error, so that one run reports all errors.</summary>
static class SettingsLoader
{
    /// <summary>The name of the lowest layer in messages.</summary>
    public const string ReferenceSource = "reference.conf";

    const string LocalName = "localhost:";

    /// <summary>The merged and resolved tree; every value knows its origin.</summary>
    /// <param name="files">Paths; later files override earlier ones.</param>
    /// <param name="sets">Pairs <c>path=value</c>.</param>
    /// <param name="environment">Default: the process environment.</param>
    /// <exception cref="HoconException">A syntax error, a missing file, an undefined substitution.</exception>
    public static HoconObject LoadTree(
        IEnumerable<string> files, IEnumerable<string> sets, Func<string, string?>? environment = null)
    {
        var options = environment is null ? new HoconOptions() : new HoconOptions { Environment = environment };
        HoconLayer[] layers =
        [
            HoconLayer.OfText(Reference(), ReferenceSource),
            .. files.Select(HoconLayer.OfFile),
            .. sets.Select(HoconLayer.OfSet),
        ];
        return HoconDocument.LoadLayers(layers, options);
    }

    /// <summary>The tree of these layers over reference.conf, without the environment.</summary>
    internal static HoconObject LoadLayers(IEnumerable<HoconLayer> layers) => HoconDocument.LoadLayers(
        [HoconLayer.OfText(Reference(), ReferenceSource), .. layers],
        new HoconOptions { Environment = static _ => null });

    /// <exception cref="SettingsException">Everything that is wrong, in file and line order.</exception>
    public static NodeSettings Read(HoconObject tree)
    {
        var problems = new SettingsProblems();
        var settings = Read(tree, problems);
        problems.ThrowIfAny();
        return settings;
    }

    internal static NodeSettings Read(HoconObject tree, SettingsProblems problems)
    {
        var quil = new HoconReader(tree, "quil", problems);
        var journal = ReadJournal(quil.Child("journal"), problems);
        var comms = quil.Child("comms");
        var settings = new NodeSettings(
            ReadIdentity(quil.Child("node")), journal,
            ReadP2p(quil.Child("p2p"), problems),
            VdfReader.Read(quil.Child("vdf"), problems),
            ReadGateway(quil.Child("gateway"), problems), ReadAdmin(quil.Child("admin"), problems),
            SettingsListing.Of(tree),
            GossipReader.Read(quil.Child("blossomsub"), quil.Child("score"), problems),
            ReadFiles(quil.Child("files")))
        {
            PassphraseFile = comms.SecretPathOrNull("passphrase-file"),
            Comms = ReadComms(comms),
            Hg = GraphReader.Read(quil.Child("hg")),
            Cluster = ClusterReader.Read(quil.Child("cluster"), journal.Store, problems),
            Mix = MixReader.Read(quil.Child("mix"), problems),
            Mqtt = ReadMqtt(quil.Child("mqtt"), problems),
            Audit = AuditReader.Read(quil.Child("audit")),
            Dns = DnsSettings.Read(quil.Child("dns")),
            Tracing = TracingSettings.Read(quil.Child("tracing")),
            Logs = LogSettings.Read(quil.Child("logs")),
            Encryption = EncryptionSettings.Read(quil.Child("encryption")),
            Queues = QueuesReader.Read(quil.Child("queues")),
            Holder = HolderSettings.Read(quil.Child("holder")),
            Validator = ValidatorSettings.Read(quil.Child("validator"), problems),
            Steward = StewardSettings.Read(quil.Child("storage")),
            HostStateFile = ReadHost(quil.Child("host")),
        };
        if (settings.HostStateFile is not null && (settings.Holder.IsStandalone || settings.Cluster is not null))
            problems.Add("quil.host.state-file", "a host cannot also be a holder or a machine of a cluster");
        if (settings.Holder is { MapsPort: true, IsStandalone: false })
            problems.Add("quil.holder.map-port", "needs standalone = on, because only a holder's port is mapped");
        else if (settings.Holder.MapsPort && !HolderSettings.IsMappable(settings.P2p.Listen))
            problems.Add("quil.holder.map-port", "needs a quil.p2p.listen that a router reaches, such as 0.0.0.0:8670");
        var apps = AppsReader.Read(quil.Child("apps"), settings, problems);
        settings = settings with { Apps = apps with { Builds = BuildSettings.Read(quil.Child("builds"), problems) } };
        settings = settings with { Acme = TlsReader.ReadAcme(quil.Child("acme"), settings) };
        quil.Done();
        return settings;
    }

    internal static string Reference()
    {
        using var stream = typeof(SettingsLoader).Assembly.GetManifestResourceStream(ReferenceSource)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    static IdentitySettings ReadIdentity(HoconReader c)
    {
        var settings = new IdentitySettings(c.Text("name"), c.Path("data"), c.SecretPath("key-file"),
            c.Path("genesis-file"), c.SecretPath("cluster-key-file"), c.SecretPath("access-key-file"),
            c.OneOf<LogLevelSetting>("log-level"));
        c.Done();
        return settings;
    }

    static JournalSettings ReadJournal(HoconReader c, SettingsProblems problems)
    {
        var postgres = c.Child("postgres");
        var settings = new JournalSettings(c.OneOf<JournalStoreSetting>("store"), new PostgresSettings(
            postgres.Text("host"), postgres.Int("port", atLeast: 1, atMost: 65_535), postgres.Text("database"),
            postgres.Text("user"), postgres.SecretPathOrNull("password-file"), postgres.OneOf<PostgresTls>("tls")))
        {
            Keep = KeepReader.Read(c, problems),
        };
        postgres.Done();
        c.Done();
        return settings;
    }

    static P2pSettings ReadP2p(HoconReader c, SettingsProblems problems)
    {
        var listen = EndPointOrNull(c, "listen", problems);
        var settings = new P2pSettings(listen ?? new IPEndPoint(IPAddress.Loopback, 0), c.TextList("bootstrap"),
            c.Int("peers-max", atLeast: 1, atMost: 10_000), c.OneOf<DiscoveryMode>("discovery"),
            c.Int("peers-wanted", atLeast: 1, atMost: 1_000), Security(c, problems))
        {
            Announce = AnnounceReader.Read(c, problems),
            IsListening = listen is not null,
            Relays = RelayReader.ReadRelays(c, problems),
            Relay = RelayReader.ReadServer(c.Child("relay"), problems),
        };
        if (listen is { Port: > 0 } && listen.Port == settings.Relay?.Listen.Port)
            problems.Add($"{c.FullPath}.relay.listen", $"needs a port of its own, but peers use {listen.Port} too");
        foreach (var text in settings.Bootstrap)
        {
            if (!Multiaddr.TryParse(text, out _, out var fault))
                problems.Add($"{c.FullPath}.bootstrap", $"'{text}': {fault}");
        }
        c.Done();
        return settings;
    }

    static List<SecurityProtocol> Security(HoconReader c, SettingsProblems problems)
    {
        var found = new List<SecurityProtocol>();
        foreach (var name in c.TextList("security"))
        {
            SecurityProtocol? protocol = name.ToLowerInvariant() switch
            {
                "noise" => SecurityProtocol.Noise,
                "tls" => SecurityProtocol.Tls,
                _ => null,
            };
            if (protocol is { } known && !found.Contains(known))
                found.Add(known);
            else
                problems.Add($"{c.FullPath}.security", $"'{name}' is unknown or repeated: list noise, tls or both");
        }
        if (found.Count == 0)
            problems.Add($"{c.FullPath}.security", "must list noise, tls or both");
        return found;
    }

    static CommsSettings ReadComms(HoconReader c)
    {
        var settings = new CommsSettings
        {
            SessionsMax = c.Int("sessions-max", atLeast: 1, atMost: 100_000),
            OutboxMax = c.Int("outbox-max", atLeast: 1, atMost: 10_000),
            Groups = new() { GroupsMax = c.Int("groups-max", atLeast: 1, atMost: 4_096) },
            Idle = c.Duration("idle", TimeSpan.FromSeconds(10), TimeSpan.FromDays(1)),
        };
        c.Done();
        return settings;
    }

    static string? ReadHost(HoconReader c)
    {
        var stateFile = c.PathOrNull("state-file");
        c.Done();
        return stateFile;
    }

    static FilesSettings ReadFiles(HoconReader c)
    {
        var (gc, quota, scrub) = (c.Child("gc"), c.Child("quota"), c.Child("scrub"));
        var settings = new FilesSettings(new GarbageSettings(
            gc.Duration("grace", TimeSpan.FromSeconds(1), TimeSpan.FromDays(365))))
        {
            Quota = new(quota.BytesOrNull("bytes", atLeast: 0), quota.LongOrNull("objects", atLeast: 0)),
            Scrub = new()
            {
                IsEnabled = scrub.Bool("enabled"),
                BytesPerSecond = scrub.Bytes("rate", atLeast: 64 << 10),
                Interval = scrub.Duration("interval", TimeSpan.FromSeconds(1), TimeSpan.FromDays(365)),
            },
        };
        gc.Done();
        quota.Done();
        scrub.Done();
        c.Done();
        return settings;
    }

    static GatewaySettings ReadGateway(HoconReader c, SettingsProblems problems)
    {
        var listen = EndPointOrNull(c, "listen", problems);
        var (tls, certificate) = TlsReader.Read(c.Child("tls"), problems);
        if (listen is null && tls is null)
            problems.Add($"{c.FullPath}.listen", "can be off only if quil.gateway.tls.listen is set");
        var settings = new GatewaySettings(listen ?? new IPEndPoint(IPAddress.Loopback, 0), tls)
        {
            IsPlainOff = listen is null,
            Certificate = certificate,
            Region = c.TextOrNull("region"),
            AcceptsSignatureV2 = c.Bool("signature-v2"),
            TrustedProxies = [.. ReadProxies(c, problems)],
            Domain = AppsReader.Domain(c, problems, "s3.example"),
        };
        if (settings.Region is { } region && !Protocols.Services.Input.IsName(region, 64, "-_"))
            problems.Add($"{c.FullPath}.region", $"'{region}' must be a name such as eu-central-1, or null");
        c.Done();
        return settings;
    }

    static IEnumerable<IPNetwork> ReadProxies(HoconReader c, SettingsProblems problems)
    {
        foreach (var text in c.TextList("trusted-proxies"))
        {
            if (Protocols.Services.Access.PolicyCondition.NetworkOf(text) is { } network)
                yield return network;
            else
                problems.Add($"{c.FullPath}.trusted-proxies", $"'{text}' must be like 10.0.0.5 or 10.0.0.0/24");
        }
    }

    static MqttSettings ReadMqtt(HoconReader c, SettingsProblems problems)
    {
        var settings = new MqttSettings(
            EndPointOrNull(c, "listen", problems), c.TextList("origins"), EndPointOrNull(c, "tls-listen", problems))
        {
            SubscriptionsMax = c.Int("subscriptions-max", atLeast: 1, atMost: 100_000),
        };
        foreach (var origin in settings.Origins.Where(origin => !Uri.TryCreate(origin, UriKind.Absolute, out var url)
            || !origin.Equals(url.GetLeftPart(UriPartial.Authority), StringComparison.OrdinalIgnoreCase)))
            problems.Add($"{c.FullPath}.origins", $"'{origin}' must be an origin such as https://app.example:8443");
        c.Done();
        return settings;
    }

    /// <summary>Null if the setting is null or off.</summary>
    internal static IPEndPoint? EndPointOrNull(HoconReader c, string key, SettingsProblems problems)
        => RelayReader.IsOff(c, key) ? null : EndPoint(c, key, problems);

    static AdminSettings ReadAdmin(HoconReader c, SettingsProblems problems)
    {
        var listen = EndPointOrNull(c, "listen", problems);
        var settings = new AdminSettings(listen ?? new IPEndPoint(IPAddress.Loopback, 0), c.Path("socket"),
            c.SecretPath("token-file"), c.Bool("allow-write"))
        {
            TrustsNetworkTokens = c.Bool("trust-network-tokens"),
            IsPlainOff = listen is null,
            TlsListen = EndPointOrNull(c, "tls-listen", problems),
        };
        c.Done();
        return settings;
    }

    /// <summary>Null unless the text is an IP address or localhost, with a port.</summary>
    internal static IPEndPoint? ParseEndPoint(string text)
    {
        text = text.Trim();
        if (text.StartsWith(LocalName, StringComparison.OrdinalIgnoreCase))
            text = $"{IPAddress.Loopback}:{text[LocalName.Length..]}";
        return IPEndPoint.TryParse(text, out var endPoint) && endPoint.Port > 0 ? endPoint : null;
    }

    internal static IPEndPoint EndPoint(HoconReader c, string key, SettingsProblems problems)
    {
        if (ParseEndPoint(c.Text(key)) is { } endPoint)
            return endPoint;
        problems.Add($"{c.FullPath}.{key}",
            "must be an address with a port, e.g. 127.0.0.1:8336; 0.0.0.0 stands for all interfaces");
        return new IPEndPoint(IPAddress.Loopback, 0);
    }
}
