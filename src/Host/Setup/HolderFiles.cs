using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Setup;

/// <summary>The key and settings of a standalone holder. Its folder needs nothing outside it, and has none of the
/// account's secrets.</summary>
/// <param name="Listen">For members; the admin port is the next one, on loopback.</param>
sealed record HolderFiles(string Home, string Name, IPEndPoint Listen)
{
    public const int LocalHoldersMax = 64;

    /// <summary>The first line of a file that <c>quil up</c> owns.</summary>
    public const string UpHeading = "# A holder of `quil up`; a change here is overwritten at its next start.";

    /// <summary>The ports below belong to the members of a local network.</summary>
    const int PortOffset = 70;

    /// <summary>A holder has no gateway, so that port repeats the admin port.</summary>
    public NodeLayout Layout => new(Name, Path.Combine(Home, Name), Listen.Port + 1, Listen.Port + 1, Listen.Port);

    public string Heading { get; init; } = "# A holder. Restart it after a change.";

    /// <summary>Null if the founders in the folder's genesis name the account.</summary>
    public Bytes32? Account { get; init; }

    public long? SizeBytes { get; init; }

    /// <summary>In units. If set, the holder sells on the market whose file is in its folder.</summary>
    public ulong? Price { get; init; }

    /// <summary>In units.</summary>
    public ulong ReadPrice { get; init; }

    public int Cores { get; init; }

    /// <summary>In units; null for the setting's default.</summary>
    public ulong? FuelPrice { get; init; }

    public TicketSettings Tickets { get; init; }

    /// <summary>The address to which it sends its earnings.</summary>
    public string? PayTo { get; init; }

    /// <summary>Whether it follows the chain before it is drawn, if it validates.</summary>
    public bool FollowsAlways { get; init; }

    public string Data { get; init; } = "./data";

    public IReadOnlyList<Multiaddr> Peers { get; init; } = [];

    public IReadOnlyList<Multiaddr> Announce { get; init; } = [];

    public IReadOnlyList<Multiaddr> Relays { get; init; } = [];

    /// <summary>If false, <see cref="Listen"/> only determines the admin port.</summary>
    public bool IsListening { get; init; } = true;

    public bool MapsPort { get; init; }

    public string Text => $$"""
        {{Heading}}
        quil {
          holder { standalone = on, size = {{Size}}{{MarketFields}}{{ReadPriceField}}{{CoresField}}{{FuelPriceField}}
                   account = {{(Account is { } account ? Quote(account) : "null")}}{{Tickets.Fields}} }
          node { name = {{Quote(Name)}}, data = {{Quote(Data)}}
                 key-file = "./node.key", genesis-file = "./genesis.json" }
          p2p { listen = "{{(IsListening ? Listen.ToString() : "off")}}"{{RelaysField}}{{PeersField}}
                announce = [{{string.Join(", ", Announce.Select(Quote))}}]
                bootstrap = [{{string.Join(", ", Peers.Select(Quote))}}] }
          admin { listen = "127.0.0.1:{{Layout.AdminPort}}", socket = "./quil.sock", token-file = "./admin.token" }
        }{{PayToLine}}{{MapPortLine}}{{(FollowsAlways ? "\nquil.validator.follow-always = on" : "")}}

        """;

    public StoreMarkFiles Store
        => new(Name, Layout.KeyFile, DataPath, Path.Combine(Layout.Folder, "admin.token"));

    public string DataPath => Path.TrimEndingDirectorySeparator(Path.GetFullPath(Path.Combine(Layout.Folder, Data)));

    /// <summary>Absent without relays.</summary>
    string RelaysField => Relays.Count == 0 ? "" : $", relays = [{string.Join(", ", Relays.Select(Quote))}]";

    string MarketFields => Price is not { } units ? "" : string.Create(CultureInfo.InvariantCulture,
        $", market-file = \"./{MarketFile.Name}\", price = {(decimal)units / Emission.UnitsPerQuil}");

    string ReadPriceField => ReadPrice == 0 ? ""
        : string.Create(CultureInfo.InvariantCulture, $", read-price = {(decimal)ReadPrice / Emission.UnitsPerQuil}");

    string PayToLine => PayTo is null ? "" : $"\nquil.holder.pay-to = {Quote(PayTo)}";

    string MapPortLine => MapsPort ? "\nquil.holder.map-port = on" : "";

    string CoresField => Cores == 0 ? "" : $", cores = {Cores}";

    string FuelPriceField => FuelPrice is not { } units ? ""
        : string.Create(CultureInfo.InvariantCulture, $", fuel-price = {(decimal)units / Emission.UnitsPerQuil}");

    /// <summary>On a market, the members of many accounts connect.</summary>
    string PeersField => Price is null ? "" : ", peers-max = 1024";

    string Size => SizeBytes switch
    {
        null => "null",
        { } bytes when bytes % (1 << 20) == 0 => string.Create(CultureInfo.InvariantCulture, $"{bytes >> 20} MiB"),
        { } bytes => string.Create(CultureInfo.InvariantCulture, $"{bytes} B"),
    };

    /// <summary>h1, h2 and so on, on loopback ports of their own.</summary>
    public static IEnumerable<HolderFiles> Local(string home, int basePort) => Enumerable.Range(0, LocalHoldersMax)
        .Select(i => new HolderFiles(home, $"h{i + 1}", new(IPAddress.Loopback, basePort + PortOffset + 2 * i)));

    /// <summary>Writes the settings, and creates the key and the store unless there is a key.</summary>
    /// <param name="restored">The key of a lost holder, in place of a new one.</param>
    /// <exception cref="SetupException">The folder cannot be written, has pieces but no key, or has another key than
    /// the restored one.</exception>
    public void Write(byte[]? restored = null)
    {
        var (pieces, isNew) = (Store.Folder, !File.Exists(Layout.KeyFile));
        if (!isNew && restored is not null && !SecretFile.ReadKey(Layout.KeyFile).SequenceEqual(restored))
        {
            throw new SetupException($"{Layout.KeyFile} is another holder's key, and is never overwritten",
                "restore into another folder with --name", SetupFault.Conflict);
        }
        if (isNew && restored is null && Directory.Exists(pieces))
        {
            throw new SetupException($"{Layout.KeyFile} is missing, but {pieces} has the pieces of a holder",
                "copy its key back or add --restore, choose another data folder, or delete the pieces to start as a "
                + "new holder");
        }
        try
        {
            if (isNew && restored is not null)
                SecretFile.WriteKey(Layout.KeyFile, restored);
            SecretFile.ReadOrCreateKey(Layout.KeyFile);
            SettingsFile.Write(Layout.ConfigFile, Encoding.UTF8.GetBytes(Text));
            // Otherwise the settings are for another machine, and the first start creates the store.
            if (isNew && Directory.Exists(Path.GetDirectoryName(DataPath)))
                Store.Accept();
        }
        catch (Exception e) when (StartErrors.Explain(e) is { } explained)
        {
            throw explained;
        }
    }

    static string Quote(object value) => $"\"{JsonEncodedText.Encode(value.ToString()!)}\"";
}
