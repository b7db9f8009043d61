using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The network namespace that joins the sandboxes of one stack with a bridge. It lasts while it has any.
/// Call it only on their threads.</summary>
[SupportedOSPlatform("linux")]
sealed class NetworkHub(string id)
{
    static readonly Dictionary<string, NetworkHub> All = [];

    readonly HashSet<int> _linked = [];
    SafeFileHandle? _namespace;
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
        }
        SystemTool.Run(batch, $"link set eth0 up\n{AddAddress(number, "eth0")}\n"
            + $"route add default via {StackHost.AddressOf(StackHost.HubNumber)}\n");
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

    static SafeFileHandle Create(string[] batch)
    {
        using var visit = ThreadNamespaces.VisitNetwork(null);
        SystemTool.Run(batch, $"link add hub address {MacOf(StackHost.HubNumber)} up type bridge\n"
            + $"{AddAddress(StackHost.HubNumber, "hub")}\nroute add local {StackHost.OutboundRange} dev lo\n");
        return ThreadNamespaces.OpenNetwork();
    }
}
