using System.Net;
using System.Text;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Up;

/// <summary>The first money of a holder or account, which has this public key.</summary>
/// <param name="Units">Zero for a holder that earns its bond from tickets.</param>
sealed record MarketGrant(NodeLayout Node, Bytes32 Key, UInt128 Units)
{
    /// <summary>The bond of a holder that validates; else zero.</summary>
    public UInt128 Stake { get; init; }
}

/// <summary>The files of <c>quil up --market</c>. The home's own network is the market. Each account is a network of
/// one node with a home of its own, and shares no key with the others or the holders.</summary>
sealed record LocalMarket(MarketFile File, IReadOnlyList<DevnetLayout> Accounts, IReadOnlyList<NodeLayout> Holders)
{
    /// <summary>For one TiB. The price is high enough for the rent of a few megabytes to be visible.</summary>
    public const ulong Bond = 10 * Emission.UnitsPerQuil, Price = 300 * Emission.UnitsPerQuil;

    /// <summary>What each account gets, and each holder beyond its bond.</summary>
    const ulong Funds = 10 * Emission.UnitsPerQuil;

    /// <summary>What each account gets after a fair launch, where a holder mines that in a few frames.</summary>
    const ulong FairFunds = Emission.UnitsPerQuil / 4;

    const int DefaultHolders = 4, HoldersMin = 2;

    const long DefaultHolderBytes = 1L << 30;

    /// <summary>The ports below belong to the members and holders.</summary>
    const int PortOffset = 200, PortStep = 10;

    const string Heading = "# A holder of `quil up --market`; a change here is overwritten at its next start.";

    static readonly string[] AccountNames = ["a1", "a2"];

    /// <summary>The accounts' nodes, named after their homes.</summary>
    public IReadOnlyList<NodeLayout> AccountNodes => [.. Accounts.Select(NodeOf)];

    public IReadOnlyList<MarketGrant> Grants { get; init; } = [];

    public bool SellsCores { get; init; }

    public IReadOnlyList<MarketGrant> Validators => [.. Grants.Where(static grant => grant.Stake > 0)];

    public static bool IsIn(string home) => Path.Exists(MarkerIn(home));

    /// <summary>Marks a new home as a market's. Opening cannot be undone, so an existing network is refused.</summary>
    public static void Claim(DevnetLayout layout, int? holders, int validators = 0)
    {
        if (holders < validators)
            throw new SetupException($"{validators} validators need as many holders", "leave out --holders");
        if (holders < HoldersMin)
            throw new SetupException($"a market needs at least {HoldersMin} holders", "leave out --holders");
        if (!IsIn(layout.Home) && Path.Exists(layout.GenesisFile))
        {
            throw new SetupException($"{layout.Home} has a network that is not a local market",
                "choose a new folder with --home, or use --ephemeral", SetupFault.Conflict);
        }
        OwnerOnly.MakeFolder(layout.Home);
        SettingsFile.Write(MarkerIn(layout.Home), "`quil up` starts accounts and holders here.\n"u8.ToArray());
    }

    /// <summary>Call it after <see cref="DevnetSetup.Prepare"/>.</summary>
    /// <param name="count">Of holders; null for those that the home has.</param>
    /// <param name="cores">Of each holder; null keeps them. Holders with cores also charge for reads.</param>
    public static LocalMarket Prepare(
        DevnetLayout layout, int? count, long? holderBytes, int validators = 0, int? cores = null)
    {
        var file = new MarketFile(GenesisSetup.Read(layout.GenesisFile),
            [.. layout.Nodes.Where(static node => Path.Exists(node.KeyFile)).Select(static node
                => Multiaddr.Tcp(IPAddress.Loopback, (ushort)node.P2pPort, NodeKeys.PeerOf(node.KeyFile)))]);
        var accounts = AccountNames.Select((name, i) => new DevnetLayout(
            Path.Combine(layout.Home, name), 1, layout.BasePort + PortOffset + (PortStep * i))).ToList();
        foreach (var account in accounts)
        {
            Devnet.RequireFreePorts(account);
            DevnetSetup.Prepare(account);
        }
        var all = HolderFiles.Local(layout.Home, layout.BasePort).Where(static one => IsNew(one) || IsOurs(one));
        var holders = (count is null && all.Count(IsOurs) >= Math.Max(1, validators)
                ? all.Where(IsOurs) : all.Take(count ?? Math.Max(DefaultHolders, validators)))
            .Select(holder => WithCores(holder, cores))
            .Select((holder, i) => PrepareHolder(holder, holderBytes, file, validates: i < validators)).ToList();
        foreach (var folder in holders.Select(static holder => holder.Node.Folder).Append(layout.Home))
            SettingsFile.Write(Path.Combine(folder, MarketFile.Name), Encoding.UTF8.GetBytes(file.ToJson()));
        return new LocalMarket(file, accounts, [.. holders.Select(static holder => holder.Node)])
        {
            SellsCores = all.Where(IsOurs).Any(static holder => LocalHolders.CoresOf(holder) > 0),
            Grants = [.. holders, .. accounts.Select(account => new MarketGrant(
                NodeOf(account), new AccountKey(SecretFile.ReadKey(account.ClusterKeyFile)).PublicKey,
                file.Genesis.Profile.IsFairLaunch ? FairFunds : Funds))],
        };
    }

    static NodeLayout NodeOf(DevnetLayout account) => account.Nodes[0] with { Name = Path.GetFileName(account.Home) };

    static HolderFiles WithCores(HolderFiles holder, int? chosen)
    {
        var hasSandbox = OperatingSystem.IsLinux() && Programs.Find("bwrap", Programs.SearchPath).Any();
        var cores = chosen ?? (!IsNew(holder) ? LocalHolders.CoresOf(holder) : hasSandbox ? 1 : 0);
        return holder with { Cores = cores, ReadPrice = cores > 0 ? Price : 0 };
    }

    static MarketGrant PrepareHolder(HolderFiles holder, long? bytes, MarketFile file, bool validates)
    {
        var files = new ValidatorFiles(holder.Layout.KeyFile);
        validates |= files.Choice != ValidatorChoice.None;
        foreach (var port in holder.Layout.Ports.Concat(
            validates ? [holder.Listen.Port + ValidatorSettings.PortOffset] : []))
            FreePort.Require(IPAddress.Loopback, port, holder.Name, "choose others with --base-port N");
        var size = bytes ?? (IsNew(holder) ? null : LocalHolders.SizeOf(holder)) ?? DefaultHolderBytes;
        if (file.Genesis.Profile.IsFairLaunch)
        {
            var tickets = IsNew(holder) ? new(TicketGoal.Always, null) : LocalHolders.TicketsOf(holder);
            holder = holder with { Tickets = tickets };
        }
        (holder with { Heading = Heading, SizeBytes = size, Price = Price, FollowsAlways = validates }).Write();
        if (validates && files.Choice == ValidatorChoice.None)
            files.Choice = ValidatorChoice.Validate;
        var key = NodeKeys.PublicKeyOf(holder.Layout.KeyFile);
        var bond = file.Terms.OfferBond((ulong)size, Bond);
        return new MarketGrant(holder.Layout, key, file.Genesis.Profile.IsFairLaunch ? 0 : bond + Funds)
        { Stake = validates ? bond : 0 };
    }

    static bool IsNew(HolderFiles holder) => !Path.Exists(holder.Layout.ConfigFile);

    static bool IsOurs(HolderFiles holder)
        => !IsNew(holder) && System.IO.File.ReadLines(holder.Layout.ConfigFile).FirstOrDefault() == Heading;

    static string MarkerIn(string home) => Path.Combine(home, "up.market");
}
