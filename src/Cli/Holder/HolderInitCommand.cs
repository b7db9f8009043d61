using System.Net;
using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Holder;

/// <summary><c>quil holder init</c>: creates a holder's folder. Repeating it with the same options changes nothing.
/// </summary>
sealed class HolderInitCommand(CliContext context)
{
    readonly Option<string?> _genesis = Text("--genesis", "file", "the account's genesis.json; default: the home's");
    readonly Option<string?> _account = Text("--account", "key", "the account's public key, instead of --genesis");
    readonly Option<string?> _name = Text("--name", "name", "its folder in the home; default: h1");
    readonly Option<string?> _data = Text("--data", "folder", "where pieces are stored; default: in its folder");
    readonly Option<string?> _listen = Text("--listen", "ip:port",
        "default for h1: port 8670, on all interfaces if --peer or --announce names another host");
    readonly Option<string[]> _peers = Addresses("--peer", "a member to stay connected to; repeatable");
    readonly Option<string[]> _announce = Addresses("--announce", "where members reach it; default: its interfaces");
    readonly Option<long?> _size = SizeOption.Create("--size", "the most to store, such as 2TiB; default: no limit");

    public Command Build() => Verb.Plain("init", "Create a holder's key and settings", (parsed, _) =>
    {
        Run(parsed);
        return Task.FromResult(ExitCode.Ok);
    }, _genesis, _account, _size, _peers, _listen, _announce, _name, _data);

    /// <exception cref="CliException">The size is too small.</exception>
    public static long? SizeOf(ParseResult parsed, Option<long?> option) => parsed.GetValue(option) switch
    {
        < HolderSettings.SizeBytesMin and var size => throw Usage(
            $"{option.Name} is {size} bytes, but a holder needs at least 2 MiB", "write a unit, such as 500GB"),
        var size => size,
    };

    void Run(ParseResult parsed)
    {
        var files = FilesOf(parsed);
        var (config, copy) = (files.Layout.ConfigFile, Path.Combine(files.Layout.Folder, "genesis.json"));
        var genesis = files.Account is null ? ReadGenesis(parsed) : null;
        if (File.Exists(config) && (File.ReadAllText(config) != files.Text
            || (genesis is not null && File.Exists(copy) && !File.ReadAllBytes(copy).SequenceEqual(genesis))))
        {
            throw new CliException(ExitCode.Conflict, "Exists", $"{config} exists with other settings",
                "edit that file, or create another holder with --name");
        }
        files.Write();
        if (genesis is not null)
            SettingsFile.Write(copy, genesis);
        if (IPAddress.IsLoopback(files.Listen.Address) && parsed.GetValue(_listen) is null)
            context.Say(parsed, $"only this machine can reach {files.Listen}; for others, set p2p.listen in {config}");
        context.Print($"quil run --config {config}");
    }

    HolderFiles FilesOf(ParseResult parsed)
    {
        var (home, name) = (context.HomeOf(parsed), NameOf(parsed));
        var (peers, announce) = (AddressesOf(parsed, _peers), AddressesOf(parsed, _announce));
        var usual = HolderFiles.Local(home, DevnetLayout.DefaultBasePort).ToList();
        var listen = (usual.Find(one => one.Name == name) ?? usual[0]).Listen;
        if (peers.Concat(announce).Where(static address => address.Reach > Reach.Machine).ToList() is [_, ..] remote)
            listen.Address = remote.Exists(static one => one.Kind == HostKind.Ip6) ? IPAddress.IPv6Any : IPAddress.Any;
        var files = new HolderFiles(home, name, ListenOf(parsed) ?? listen)
        {
            Account = AccountOf(parsed),
            SizeBytes = SizeOf(parsed, _size),
            Peers = peers,
            Announce = [.. announce.Select(static address => address.WithPeer(null))],
        };
        return parsed.GetValue(_data) is { Length: > 0 } data ? files with { Data = FullPath(data) } : files;
    }

    string NameOf(ParseResult parsed)
    {
        var name = (parsed.GetValue(_name) ?? parsed.GetValue(context.Options.Node) ?? "h1").Trim();
        return name.Length is > 0 and <= 32 && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
            && name is not ("keys" or ['n', >= '1' and <= '9']) ? name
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
