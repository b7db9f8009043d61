using System.Net;
using System.Text;
using QuilActors.Cli.Token;
using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Holder;

/// <summary><c>quil holder init</c>: creates a holder's folder. Repeating it with the same options changes nothing.
/// </summary>
sealed class HolderInitCommand(CliContext context)
{
    const string NeedsFile = "get a current one from a source that you trust (`quil market file` prints it), "
        + "and check this machine's clock";

    readonly Option<string?> _genesis = Text("--genesis", "file", "the account's genesis.json; default: the home's");
    readonly Option<string?> _account = Text("--account", "key", "the account's public key, instead of --genesis");
    readonly Option<string?> _market = Text("--market", "file",
        "sell storage on the market of this market.json or URL (experimental); needs --size and --price");
    readonly Option<string?> _price = Text("--price", "quil", "the rent for one TiB and one term (30 days on mainnet)");
    readonly Option<string?> _readPrice = Text("--read-price", "quil", "the price of reading one TiB; default: 0");
    readonly Option<int> _cores = NumberOption.Of(
        "--cores", "run this many of the market's tasks at a time (experimental)", 0, HolderSettings.CoresMax, 0);
    readonly Option<string?> _fuelPrice = Text("--fuel-price", "quil", "the price of 10^12 fuel; default: 0.01");
    readonly TicketOptions _tickets = new();
    readonly Option<string?> _name = Text("--name", "name", "its folder in the home; default: h1");
    readonly Option<string?> _data = Text("--data", "folder", "where pieces are stored; default: in its folder");
    readonly Option<string?> _listen = Text("--listen", "ip:port",
        "default for h1: port 8670, on all interfaces if --peer, --announce or --market names another host");
    readonly Option<string[]> _peers = Addresses("--peer", "a member to stay connected to; repeatable");
    readonly Option<string[]> _announce = Addresses("--announce", "where members reach it; default: its interfaces");
    readonly Option<string[]> _relays = new("--relay")
    {
        Description = "a relay through which others reach it, so that it needs no open port; repeatable",
        HelpName = "multiaddr",
    };
    readonly Option<bool> _mapPort = new("--map-port")
    { Description = "ask the router to forward its port, by PCP, NAT-PMP or UPnP; can be added later" };
    readonly Option<long?> _size = SizeOption.Create("--size", "the most to store, such as 2TiB; default: no limit");
    readonly Option<string?> _payTo = Text("--pay-to", "address", "send its earnings to this wallet once a period");
    readonly HolderWords _words = new(context);

    public Command Build() => Verb.Plain("init", "Create a holder's key and settings", async (parsed, cancel) =>
    {
        var market = await ReadMarketAsync(parsed, cancel);
        Run(parsed, market, await _words.ReadAsync(parsed, market, cancel));
        return ExitCode.Ok;
    }, [_genesis, _account, _market, _price, _readPrice, _cores, _fuelPrice, _size, _peers, _listen, _announce,
        _relays, _mapPort, _name, _data, _tickets.Goal, _tickets.Cores, _payTo, .. _words.Options]);

    /// <exception cref="CliException">The size is too small.</exception>
    public static long? SizeOf(ParseResult parsed, Option<long?> option) => parsed.GetValue(option) switch
    {
        < HolderSettings.SizeBytesMin and var size => throw Usage(
            $"{option.Name} is {size} bytes, but a holder needs at least 2 MiB", "write a unit, such as 500GB"),
        var size => size,
    };

    void Run(ParseResult parsed, MarketFile? market, byte[]? restored)
    {
        var files = FilesOf(parsed, market);
        var config = files.Layout.ConfigFile;
        // A holder whose settings name no goal for its tickets keeps them.
        if (market?.Genesis.Profile.IsFairLaunch == true && files.Tickets.Goal is null
            && !(File.Exists(config) && File.ReadAllText(config) == files.Text))
            files = files with { Tickets = files.Tickets with { Goal = TicketGoal.Always } };
        var copy = Path.Combine(files.Layout.Folder, market is null ? "genesis.json" : MarketFile.Name);
        var network = market is not null ? Encoding.UTF8.GetBytes(market.ToJson())
            : files.Account is null ? ReadGenesis(parsed) : null;
        var old = File.Exists(config) ? File.ReadAllText(config) : null;
        var addsMapping = files.MapsPort && old == (files with { MapsPort = false }).Text;
        if (old is not null && ((old != files.Text && !addsMapping) || IsOtherNetwork(copy, network, market)))
        {
            throw new CliException(ExitCode.Conflict, "Exists", $"{config} exists with other settings",
                "edit that file, or create another holder with --name");
        }
        var expiry = ExpiryOf(market);
        if (expiry is not null && !(File.Exists(config) && File.Exists(copy)))
            throw new CliException(ExitCode.Failed, "MarketFileExpired", expiry, NeedsFile);
        var isNew = restored is null && !File.Exists(files.Layout.KeyFile);
        files.Write(restored);
        // A holder that has run may have a newer checkpoint, so a script can repeat this command before each start.
        if (expiry is not null)
            context.Complain($"warning: {expiry}, so the holder keeps its own; {NeedsFile}");
        else if (network is not null)
            SettingsFile.Write(copy, network);
        if (market is not null && expiry is null)
            ExplainOffer(parsed, files, market);
        if (market is not null && expiry is null && restored is null)
            _words.Show(parsed, files, isNew);
        if (files.IsListening && IPAddress.IsLoopback(files.Listen.Address) && parsed.GetValue(_listen) is null)
            context.Say(parsed, $"only this machine can reach {files.Listen}; for others, set p2p.listen in {config}");
        if (addsMapping)
            context.Say(parsed, "it maps its port from its next start on; if it is running, restart it");
        context.Print($"quil run --config {ShellWord.Quote(config)}");
    }

    static string? ExpiryOf(MarketFile? market)
    {
        var now = new Instant(TimeProvider.System.GetUtcNow().UtcTicks);
        if (market is not { Checkpoint: { } checkpoint, Genesis.Profile: var profile }
            || !checkpoint.IsExpired(profile, now))
            return null;
        var end = new DateTime((checkpoint.Time + TrustedCheckpoint.Lifetime(profile)).Ticks, DateTimeKind.Utc);
        return $"the market's file expired on {end:u}";
    }

    /// <summary>Another file of the same market replaces the copy, since such files expire.</summary>
    static bool IsOtherNetwork(string copy, byte[]? network, MarketFile? market)
    {
        if (network is null || !File.Exists(copy))
            return false;
        return market is null ? !File.ReadAllBytes(copy).SequenceEqual(network)
            : !market.Continues(MarketSetup.Read(copy));
    }

    async Task<MarketFile?> ReadMarketAsync(ParseResult parsed, CancellationToken cancel)
    {
        var price = parsed.GetValue(_price);
        if (parsed.GetValue(_market) is not { Length: > 0 } path)
            return price is null ? null : throw Usage("--price needs --market", "a holder's own account pays no rent");
        if ((parsed.GetValue(_genesis) ?? parsed.GetValue(_account)) is not null || parsed.GetValue(_peers) is [_, ..])
            throw Usage("--genesis, --account and --peer are for a holder of one account", "omit them with --market");
        if (price is null || SizeOf(parsed, _size) is null or > HolderStatus.SizeBytesMax)
            throw Usage("--market needs a --size of at most 1 PiB, and a --price", "such as: --size 2TiB --price 3");
        return HolderSettings.ParsePrice(price) is not null ? await MarketSource.ReadAsync(path, cancel)
            : throw Usage($"--price '{price}' is not a price", $"write {HolderSettings.PriceRule}");
    }

    void ExplainOffer(ParseResult parsed, HolderFiles files, MarketFile market)
    {
        var address = CoinAddress.Format(
            ChainHashes.AddressOf(NodeKeys.PublicKeyOf(files.Layout.KeyFile)), market.Genesis.Chain);
        context.Say(parsed, TicketOptions.Explain(files, market)
            ?? $"once it runs, `quil holder status` shows the bond to send to {address}");
        if (Directory.Exists(files.DataPath) && new DriveInfo(files.DataPath).AvailableFreeSpace is var free
            && free < files.SizeBytes)
            context.Say(parsed, $"its disk has {Shell.Units.Bytes(free)} free, and it offers and bonds no more");
        var rule = OfferAddresses.Of(market);
        foreach (var ignored in files.Announce.Concat(files.Relays).Where(one => !rule.Accepts(one)))
            context.Complain($"warning: this market's accounts do not dial {ignored}; use a public IP address");
    }

    HolderFiles FilesOf(ParseResult parsed, MarketFile? market)
    {
        var (home, name) = (context.HomeOf(parsed), NameOf(parsed));
        var (peers, announce) = (AddressesOf(parsed, _peers), AddressesOf(parsed, _announce));
        var usual = HolderFiles.Local(home, DevnetLayout.DefaultBasePort).ToList();
        var listen = (usual.Find(one => one.Name == name) ?? usual[0]).Listen;
        var known = peers.Concat(announce).Concat(market?.Nodes ?? []);
        if (known.Where(static address => address.Reach > Reach.Machine).ToList() is [_, ..] remote)
            listen.Address = remote.Exists(static one => one.Kind == HostKind.Ip6) ? IPAddress.IPv6Any : IPAddress.Any;
        var (relays, mapsPort) = (RelaysOf(parsed), parsed.GetValue(_mapPort));
        if (mapsPort && IPAddress.IsLoopback(listen.Address))
            listen.Address = IPAddress.Any;
        if (mapsPort && ListenOf(parsed) is { } given && !HolderSettings.IsMappable(given))
            throw Usage($"--map-port cannot make a router reach {given}", "omit --listen, or use 0.0.0.0:8670");
        var files = new HolderFiles(home, name, ListenOf(parsed) ?? listen)
        {
            Account = AccountOf(parsed),
            SizeBytes = SizeOf(parsed, _size),
            Price = HolderSettings.ParsePrice(parsed.GetValue(_price)),
            ReadPrice = ReadPriceOf(parsed, market),
            Cores = CoresOf(parsed, market),
            FuelPrice = FuelPriceOf(parsed),
            Tickets = _tickets.Read(parsed, market),
            PayTo = PayToOf(parsed, market),
            Peers = peers,
            Relays = relays,
            MapsPort = mapsPort,
            IsListening = relays.Length == 0 || mapsPort || announce.Length > 0 || parsed.GetValue(_listen) is not null,
            Announce = [.. announce.Select(static address => address.WithPeer(null))],
        };
        return parsed.GetValue(_data) is { Length: > 0 } data ? files with { Data = FullPath(data) } : files;
    }

    ulong ReadPriceOf(ParseResult parsed, MarketFile? market) => parsed.GetValue(_readPrice) is not { } text ? 0
        : market is null ? throw Usage("--read-price needs --market", "a holder's own account reads for free")
        : HolderSettings.ParsePrice(text)
            ?? throw Usage($"--read-price '{text}' is not a price", $"write {HolderSettings.ReadPriceRule}");

    int CoresOf(ParseResult parsed, MarketFile? market) => parsed.GetValue(_cores) > 0 && market is null
        ? throw Usage("--cores needs --market", "an account's own jobs run on its members")
        : parsed.GetValue(_cores);

    ulong? FuelPriceOf(ParseResult parsed) => parsed.GetValue(_fuelPrice) is not { } text ? null
        : parsed.GetValue(_cores) == 0 ? throw Usage("--fuel-price needs --cores", "such as: --cores 4")
        : HolderSettings.ParsePrice(text)
            ?? throw Usage($"--fuel-price '{text}' is not a price", $"write {HolderSettings.FuelPriceRule}");

    string? PayToOf(ParseResult parsed, MarketFile? market) => parsed.GetValue(_payTo) is not { } text ? null
        : market is null ? throw Usage("--pay-to needs --market", "a wallet is on a market")
        : AddressInput.Parse(text, market.Genesis.Chain) is var to && CoinAddress.HasChecksum(text)
            ? CoinAddress.Format(to, market.Genesis.Chain)
        : throw Usage("--pay-to needs an address with a checksum, since hex digits may be a public key or mistyped",
            "give the output of `quil wallet address`");

    Multiaddr[] RelaysOf(ParseResult parsed) => [.. (parsed.GetValue(_relays) ?? [])
        .SelectMany(static list => list.Split(','))
        .Select(static text => RelayReader.TryReadAddress(text, out var relay) ? relay
            : throw Usage($"--relay '{text}' is not a relay's address", RelayReader.AddressRule))];

    string NameOf(ParseResult parsed)
    {
        var name = (parsed.GetValue(_name) ?? parsed.GetValue(context.Options.Node) ?? "h1").Trim();
        return name.Length is > 0 and <= 32 && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
            && name is not ("keys" or "wallets" or ['n', >= '1' and <= '9']) ? name
            : throw Usage($"'{name}' cannot name a holder",
                "use up to 32 letters, digits, dashes or underscores, and not a member's name such as n1");
    }

    IPEndPoint? ListenOf(ParseResult parsed) => parsed.GetValue(_listen) is not { } text ? null
        : SettingsLoader.ParseEndPoint(text) is { Port: < IPEndPoint.MaxPort } listen ? listen
        : throw Usage($"--listen '{text}' is not an IP address with a port", "for all interfaces: 0.0.0.0:8670");

    Bytes32? AccountOf(ParseResult parsed) => parsed.GetValue(_account) is not { } text ? null
        : Bytes32.TryParse(text.Trim(), out var account) ? account
        : throw Usage("--account must be the account's public key, 64 hex digits",
            "`quil account status -o json` shows it at a member; or use --genesis");

    byte[] ReadGenesis(ParseResult parsed)
    {
        var path = NamedFile.Require(
            parsed.GetValue(_genesis) is { Length: > 0 } named
                ? FullPath(named) : HomeKeys.Widest(context.HomeOf(parsed)).GenesisFile,
            "copy genesis.json from a member's home and name it with --genesis; it is not secret");
        GenesisSetup.Read(path);
        return File.ReadAllBytes(path);
    }

    static Multiaddr[] AddressesOf(ParseResult parsed, Option<string[]> option) => [.. (parsed.GetValue(option) ?? [])
        .SelectMany(static list => list.Split(',', StringSplitOptions.TrimEntries))
        .Select(text => Multiaddr.TryParse(text, out var whole) ? whole
            : AnnounceReader.TryRead(text, out var address, out var error) ? address
            : throw Usage($"{option.Name}: {error}", "write HOST:PORT or a multiaddress"))];

    static string FullPath(string path) => Path.GetFullPath(HomePath.Expand(path, Directory.GetCurrentDirectory()));

    static Option<string?> Text(string name, string value, string description)
        => new(name) { Description = description, HelpName = value };

    static Option<string[]> Addresses(string name, string description)
        => new(name) { Description = description, HelpName = "host:port" };

    static CliException Usage(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);
}
