using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using QuilActors.Hocon;

namespace QuilActors.Host.Setup;

/// <summary>The home of a machine that <c>quil server</c> has set up. It has one node, whose ports are the same on
/// every server.</summary>
static class ServerHome
{
    public const string Folder = "/var/lib/quil", SiteFile = "/etc/quil/site.conf", User = "quil";

    /// <summary>Unlike the home, it shows every user that the machine is a server.</summary>
    public const string KernelFile = "/etc/sysctl.d/60-quil.conf";

    public const int HttpPort = 80, HttpsPort = 443;

    const string ConfigName = "server.conf", RootsName = "acme-roots.pem", Include = $"include \"{ConfigName}\"\n";

    const string AddressName = "address.conf";

    /// <summary>The first server's node.</summary>
    public static NodeLayout First => HomeKeys.Widest(Folder).Nodes[0];

    public static IPAddress AllInterfaces => Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;

    /// <summary>False also for a user who may not read the home.</summary>
    public static bool Is(string home) => File.Exists(Path.Combine(home, ServerSettings.FileName));

    /// <summary>A layout that ends with the named node, n1 to n7, and gives it the ports of n1.</summary>
    public static DevnetLayout LayoutOf(string home, string name)
    {
        var (index, node) = HomeKeys.Widest(home).Nodes.Index().Single(one => one.Item.Name == name);
        var offset = node.GatewayPort - DevnetLayout.DefaultBasePort;
        return new(home, index + 1, DevnetLayout.DefaultBasePort - offset);
    }

    /// <summary>The nodes whose key is in a home.</summary>
    public static NodeLayout[] NodesIn(string home)
        => [.. HomeKeys.Widest(home).Nodes.Where(static node => File.Exists(node.KeyFile))];

    /// <summary>A line for the end of a <c>node.conf</c> in that folder; empty unless it is a server's.</summary>
    public static string IncludeIn(string folder) => File.Exists(Path.Combine(folder, ConfigName)) ? Include : "";

    /// <summary>Applies the settings to a node that has its <c>node.conf</c>.</summary>
    /// <param name="addresses">What peers should dial; none keeps the earlier ones.</param>
    public static void Configure(string home, string name, ServerSettings settings, IPAddress[] addresses)
    {
        var layout = LayoutOf(home, name);
        var node = layout.Nodes[^1];
        DevnetFile.Write(layout);
        var text = ConfigOf(settings);
        if (settings.AcmeRoots is { } roots)
        {
            Write(Path.Combine(node.Folder, RootsName), roots);
            text += $"quil.acme.ca-file = \"./{RootsName}\"\n";
        }
        if (addresses.Length > 0)
            Write(Path.Combine(node.Folder, AddressName), AnnouncementOf(addresses));
        if (File.Exists(Path.Combine(node.Folder, AddressName)))
            text += $"include \"{AddressName}\"\n";
        Write(Path.Combine(node.Folder, ConfigName), text);
        if (File.ReadAllText(node.ConfigFile) is var own && !own.Contains(Include, StringComparison.Ordinal))
            Write(node.ConfigFile, $"{own.TrimEnd()}\n{Include}");
        SettingsFile.Write(Path.Combine(home, ServerSettings.FileName), settings.ToJson());
        File.Delete(Path.Combine(home, ServerSettings.RestoredName));
    }

    /// <summary>Whether <see cref="Configure"/> has applied these values.</summary>
    public static bool IsConfigured(string home, string name, ServerSettings settings, IPAddress[] addresses)
    {
        var file = Path.Combine(home, name, AddressName);
        return ServerSettings.Read(home) is { } stored && stored.AcmeRoots == settings.AcmeRoots
            && SettingPairs.Of(TreeOf(stored)).ToHashSet().SetEquals(SettingPairs.Of(TreeOf(settings)))
            && (addresses.Length == 0 || (File.Exists(file) && File.ReadAllText(file) == AnnouncementOf(addresses)));
    }

    /// <summary>The settings as the node will read them, with relative paths from its folder.</summary>
    public static HoconLayer LayerOf(ServerSettings settings) => HoconLayer.OfText(
        ConfigOf(settings), Path.Combine(NodesIn(Folder).FirstOrDefault(First).Folder, ConfigName));

    /// <summary>What the further settings change, by path, however they were written.</summary>
    /// <param name="readsFiles">False for those of another machine.</param>
    public static Dictionary<string, string> ValuesOf(ServerSettings settings, bool readsFiles = true)
        => SettingPairs.Of(TreeOf(settings, readsFiles)).Except(SettingPairs.Of(TreeOf(settings with { Sets = [] })))
            .ToDictionary();

    static HoconObject TreeOf(ServerSettings settings, bool readsFiles = true)
    {
        var options = new HoconOptions { Environment = static _ => null };
        return HoconDocument.LoadLayers(
            LayersOf(settings), readsFiles ? options : options with { ReadFile = static _ => null });
    }

    /// <summary>The settings of every server, then the operator's.</summary>
    static HoconLayer[] LayersOf(ServerSettings settings) =>
    [
        HoconLayer.OfText(string.Join('\n', LinesOf(settings)), ConfigName),
        .. settings.Sets.Select(HoconLayer.OfSet),
    ];

    /// <summary>Plain ports other than the apps' stay on loopback.</summary>
    static string[] LinesOf(ServerSettings settings) =>
    [
        $"quil.p2p.listen={Public(First.P2pPort)}",
        $"quil.apps.listen={Public(HttpPort)}",
        $"quil.apps.tls-listen={Public(HttpsPort)}",
        "quil.apps.redirect-to-https=on",
        "quil.apps.processes=on",
        $"quil.apps.domain={Quote(settings.Domain)}",
        $"quil.admin.listen={Local(First.AdminPort)}",
        $"quil.admin.tls-listen={Public(First.AdminTlsPort)}",
        $"quil.gateway.listen={Local(First.GatewayPort)}",
        $"quil.gateway.tls.listen={Public(First.TlsPort)}",
        $"quil.mqtt.listen={Local(First.MqttPort)}",
        $"quil.mqtt.tls-listen={Public(First.MqttTlsPort)}",
        $"quil.acme.directory={Quote(settings.AcmeDirectory.AbsoluteUri)}",
        "quil.acme.accept-terms=on",
        $"quil.acme.email={Quote(settings.Email)}",
        $"quil.acme.names=[{Quote(settings.Domain)}]",
    ];

    static string ConfigOf(ServerSettings settings)
    {
        var tree = TreeOf(settings);
        return $"# Written by `quil server`. Put your own settings into {SiteFile}.\n{HoconDocument.Print(tree)}\n";
    }

    static string AnnouncementOf(IPAddress[] addresses)
        => $"quil.p2p.announce = [{string.Join(", ", addresses.Select(static one => At(one, First.P2pPort)))}]\n";

    static string Public(int port) => At(AllInterfaces, port);

    static string Local(int port) => At(IPAddress.Loopback, port);

    static string At(IPAddress address, int port) => Quote($"{new IPEndPoint(address, port)}");

    static string Quote(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    static void Write(string path, string text) => SettingsFile.Write(path, Encoding.UTF8.GetBytes(text));
}
