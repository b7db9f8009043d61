using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Reads the ports, networks and host names of a service.</summary>
static partial class NetworkReader
{
    const string OneAddress = "the node gives each service one address";

    /// <summary>Declared ports are only shown, so a wide range need not be listed in full.</summary>
    const int PortsMax = 1_024;

    public static List<DeclaredPort> ReadPorts(Field service)
    {
        var published = service["ports"].Items().ConvertAll(static item => PortsOf(item, isPublished: true));
        var exposed = service["expose"].Items().ConvertAll(static item => PortsOf(item, isPublished: false));
        return [.. published.Concat(exposed).SelectMany(static range => range).Take(PortsMax)
            .DistinctBy(static one => one.Port)];
    }

    /// <summary>The entries of <c>links</c>.</summary>
    public static IEnumerable<(string Service, string Alias)> LinksOf(Field service)
        => service["links"].Texts().Select(static link => link.Split(':', 2)).Select(static one => (one[0], one[^1]));

    /// <returns>Null for only the default network.</returns>
    public static List<string>? ReadNetworks(Field service, Field declared)
    {
        var names = KeysOf(service).Select(key => SameAs(key, declared)).Distinct().Order(StringComparer.Ordinal);
        return names.ToList() is not [StackNetworks.Default] and var list ? list : null;
    }

    public static bool? IsInternal(Field service, Field declared)
        => KeysOf(service).All(key => declared[key]["internal"].Bool() == true) ? true : null;

    /// <summary>Reads the top-level section.</summary>
    public static void ReadDeclared(Field declared)
    {
        foreach (var (_, network) in declared.Entries())
        {
            network["name"].Text();
            network["internal"].Bool();
            if (network["driver"].Text() != "bridge")
                network.Ignore(OneAddress, "driver");
            network.Ignore("a network has only the services of this stack", "external", "attachable");
            network.Ignore(UnsupportedKeys.NoLabels, "labels");
            network.Ignore(OneAddress, network.UnreadKeys());
        }
    }

    public static List<string> ReadAliases(Field service)
    {
        List<string> names = service["container_name"].NonEmpty() is { } container ? [container] : [];
        foreach (var (_, network) in service["networks"].Entries())
        {
            names.AddRange(network["aliases"].Texts().Where(static alias => alias != ""));
            if (Array.Find([network["ipv4_address"], network["ipv6_address"]], static one => one.IsSet) is { } address)
                address.Warn("the service gets another address, so others must use its name");
            network.Ignore(OneAddress, network.UnreadKeys());
        }
        return names;
    }

    public static Dictionary<string, string> ReadExtraHosts(Field service)
    {
        var hosts = new Dictionary<string, string>();
        foreach (var item in service["extra_hosts"].Items())
        {
            if (item.Text()?.Split(['=', ':'], 2, StringSplitOptions.TrimEntries) is not [var name, var address])
                item.Refuse("must be NAME=ADDRESS");
            else if (address == "host-gateway")
                item.Warn($"{name} is left out, because a service cannot reach the machine that runs it");
            else if (!hosts.TryAdd(name, address.Trim('[', ']')))
                item.Note($"{name} gets only its first address");
        }
        return hosts;
    }

    [GeneratedRegex(@"^((.*:)?[0-9-]*:)?(?<first>[0-9]{1,5})(-(?<last>[0-9]{1,5}))?(/(?<protocol>tcp|udp|sctp)?)?$")]
    private static partial Regex Port();

    [GeneratedRegex(@"^(127\.|\[?::1\]?:)")]
    private static partial Regex Loopback();

    static IEnumerable<string> KeysOf(Field service)
        => service["networks"].Entries().Select(static one => one.Key).DefaultIfEmpty(StackNetworks.Default);

    /// <summary>Entries with the same <c>name</c> are one network.</summary>
    static string SameAs(string key, Field declared) => declared[key]["name"].NonEmpty() is not { } name ? key
        : declared.Entries().Find(one => one.Value["name"].Text() == name).Key;

    static IEnumerable<DeclaredPort> PortsOf(Field item, bool isPublished)
    {
        var text = item.IsMap ? ShortForm(item) : item.Text() ?? "";
        var parts = Port().Match(text.Trim().ToLowerInvariant()).Groups;
        var first = NumberOf(parts["first"]) ?? 0;
        var last = NumberOf(parts["last"]) ?? first;
        var isLocal = Loopback().IsMatch(text);
        if (first == 0 || last < first || last > ushort.MaxValue)
            item.Refuse($"'{text}' is not a port such as 80 or 8080:80");
        else if (parts["protocol"].Value is not ("" or "tcp") and var protocol)
            item.Note($"{protocol.ToUpperInvariant()} ports are ignored: only other services reach them");
        else
            return Enumerable.Range(first, last - first + 1).Select(one => new DeclaredPort(one, isPublished, isLocal));
        return [];

        static int? NumberOf(Group digits)
            => digits.Success ? int.Parse(digits.Value, CultureInfo.InvariantCulture) : null;
    }

    static string ShortForm(Field port)
    {
        var text = $"{port["host_ip"].Text()}:{port["published"].Text()}:{port["target"].Text()}";
        var protocol = port["protocol"].NonEmpty() ?? "tcp";
        port.Ignore("the nodes route connections", "mode", "name", "app_protocol");
        port.Done();
        return $"{text}/{protocol}";
    }
}
