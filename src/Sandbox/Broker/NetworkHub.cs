using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The network namespace that joins the sandboxes of one stack with a bridge. It lasts while it has any.
/// Call it only on their threads.</summary>
/// <remarks>If the stack separates services, the bridge passes nothing between their ports, and the hub routes what is
/// allowed. No sandbox can change its address or send raw packets, since it does not own its network.</remarks>
[SupportedOSPlatform("linux")]
sealed class NetworkHub(string id)
{
    // It covers all hosts, and takes precedence over the route to the bridge.
    const int HostsPrefixBits = StackHost.PrefixBits + 1;

    static readonly string Gateway = $"{StackHost.AddressOf(StackHost.HubNumber)}";
    static readonly Dictionary<string, NetworkHub> All = [];

    readonly HashSet<int> _linked = [], _internal = [];
    readonly Dictionary<int, IReadOnlyList<string>> _separated = [];
    SafeFileHandle? _namespace;
    bool _forwards;
    int _users;

    /// <summary>Held by the sandbox that is filling the stack's volume.</summary>
    public Lock VolumeTurn { get; } = new();

    /// <summary>The caller must call <see cref="Leave"/>.</summary>
    public static NetworkHub Of(string id)
    {
        lock (All)
        {
            var hub = All[id] = All.GetValueOrDefault(id) ?? new(id);
            hub._users++;
            return hub;
        }
    }

    /// <summary>Gives the calling thread's network an interface on the bridge.</summary>
    public void Connect(NetworkPlan plan)
    {
        var (number, batch) = (plan.Host.Number, new[] { plan.Ip, "-batch", "-" });
        using var own = ThreadNamespaces.OpenNetwork();
        lock (_linked)
        {
            _namespace ??= Create(batch);
            using var visit = ThreadNamespaces.VisitNetwork(_namespace);
            // Open sockets can keep the namespace of a sandbox that has ended, and with it this address.
            if (!_linked.Add(number))
                SystemTool.TryRun(batch, $"link delete host{number}\n");
            SystemTool.Run(batch, $"link add host{number} up master hub type veth "
                + $"peer name eth0 address {MacOf(number)} netns {SystemTool.PassedPath}\n", own);
            // A socket that is bound to its interface ignores the sandbox's own routes, so the hub must not answer.
            if (plan.IsInternal != _internal.Contains(number))
            {
                SystemTool.Run(batch, $"rule {(plan.IsInternal ? "add" : "delete")} pref 9 "
                    + $"from {StackHost.OutboundRange} to {StackHost.AddressOf(number)} prohibit\n");
                _internal.SymmetricExceptWith([number]);
            }
            if (plan.Networks is { } networks)
                Separate(batch, number, networks);
        }
        SystemTool.Run(batch, $"link set eth0 up\n{AddAddress(number, "eth0")}\n"
            + $"route add default via {Gateway}\n"
            + (plan.Networks is null ? "" : $"route add {StackHost.AddressOf(0)}/{HostsPrefixBits} via {Gateway}\n")
            + (plan.IsInternal ? $"route add prohibit {StackHost.OutboundRange}\n" : ""));
    }

    public SafeFileHandle TcpSocket()
    {
        using var visit = ThreadNamespaces.VisitNetwork(_namespace!);
        return Descriptors.IpSocket(isIpv6: false, isDatagram: false);
    }

    public void Leave()
    {
        lock (All)
        {
            if (--_users > 0)
                return;
            All.Remove(id);
        }
        _namespace?.Dispose();
    }

    /// <summary>Fixed, so that the others' ARP caches stay valid when a service restarts.</summary>
    static string MacOf(int number) => $"02:00:00:00:00:{number:x2}";

    static string AddAddress(int number, string device)
        => $"address add {StackHost.AddressOf(number)}/{StackHost.PrefixBits} dev {device}";

    /// <summary>Each host has a routing table, which leads to those that share a network with it.</summary>
    void Separate(string[] batch, int number, IReadOnlyList<string> networks)
    {
        if (!_forwards)
        {
            foreach (var name in (string[])["all", "hub"])
                File.WriteAllText($"/proc/sys/net/ipv4/conf/{name}/send_redirects", "0");
            File.WriteAllText("/proc/sys/net/ipv4/conf/hub/forwarding", "1");
            SystemTool.Run(batch, "rule add pref 11 iif hub prohibit\n");
            _forwards = true;
        }
        List<string> lines = [$"link set host{number} type bridge_slave isolated on"];
        _separated.Remove(number);
        // It may exist from an earlier host with this number. If it is missing, the hub forwards nothing for it.
        SystemTool.TryRun(batch, $"rule add pref 10 from {StackHost.AddressOf(number)} iif hub lookup {number}\n");
        foreach (var (other, theirs) in _separated)
        {
            var (kind, device) = networks.Intersect(theirs).Any() ? ("unicast", "dev hub") : ("prohibit", "");
            lines.Add($"route replace {kind} {StackHost.AddressOf(other)} table {number} {device}");
            lines.Add($"route replace {kind} {StackHost.AddressOf(number)} table {other} {device}");
        }
        _separated[number] = networks;
        SystemTool.Run(batch, string.Join('\n', lines) + '\n');
    }

    static SafeFileHandle Create(string[] batch)
    {
        using var visit = ThreadNamespaces.VisitNetwork(null);
        SystemTool.Run(batch, $"link add hub address {MacOf(StackHost.HubNumber)} up type bridge\n"
            + $"{AddAddress(StackHost.HubNumber, "hub")}\nroute add local {StackHost.OutboundRange} dev lo\n");
        return ThreadNamespaces.OpenNetwork();
    }
}
