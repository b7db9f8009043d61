using System.Net;
using System.Net.Sockets;

namespace QuilActors.Protocols.Services.Apps;

/// <param name="Host">The name or address that the lists allow.</param>
/// <param name="Address">Null if the host must be resolved.</param>
/// <param name="IsPrivate">Whether a tunnel leads there, so that it never leaves the network.</param>
sealed record OutboundTarget(string Host, int Port, IPAddress? Address = null, bool IsPrivate = false);

/// <summary>Remembers the addresses that one sandbox was told, since the lists allow names, but a redirected
/// connection has only an address. Thread-safe.</summary>
sealed class OutboundAddresses(OutboundNames names, OutboundRules rules, bool isInStack)
{
    /// <summary>Beyond this many pairs of a name and an address, the least recently used is forgotten.</summary>
    public const int PairsMax = 4_096;

    const int AnswersMax = 8;

    static readonly IPNetwork Loopback = IPNetwork.Parse("127.0.0.0/8"), Stacks = IPNetwork.Parse("172.30.0.0/16");

    readonly List<Pair> _told = [];
    int _substitutes;

    /// <summary>Where the node listens inside. The port is above those that Linux assigns to clients.</summary>
    public static IPEndPoint RelayOf(StackHost? host) => new(OutboundNames.ResolverOf(host), 61_053);

    /// <summary>The destinations that are not redirected to the node.</summary>
    public static IPNetwork[] Inside(bool isInStack) => isInStack ? [Loopback, Stacks] : [Loopback];

    public bool IsRedirected(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork
        && !address.Equals(IPAddress.Any) && !Inside(isInStack).Any(net => net.Contains(address));

    /// <summary>A name's real IPv4 addresses. If the sandbox cannot use or must not learn any, a substitute.</summary>
    public IPAddress[] Tell(string name, IEnumerable<IPAddress> found)
    {
        var pairs = found.Where(address => IsRedirected(address) && rules.Reveals(address)).Distinct().Take(AnswersMax)
            .Select(address => new Pair(name, address, IsReal: true)).ToList();
        lock (_told)
        {
            if (pairs is [])
            {
                pairs.Add(_told.Find(one => one is { IsReal: false, IsPrivate: false } && one.Name == name)
                    ?? new(name, Substitute(), IsReal: false));
            }
            pairs.ForEach(Use);
        }
        return [.. pairs.Select(pair => pair.Address)];
    }

    /// <summary>The substitute for a private name.</summary>
    public IPAddress TellPrivate(string name)
    {
        lock (_told)
        {
            var pair = _told.Find(one => one.IsPrivate && one.Name == name) ?? new(name, Substitute(), false, true);
            Use(pair);
            return pair.Address;
        }
    }

    /// <summary>Applies the lists. <see cref="OutboundRules.RequireAddresses"/> must follow.</summary>
    /// <exception cref="Refusal">They allow neither the address nor one of its names.</exception>
    public OutboundTarget Require(IPEndPoint destination)
    {
        var (literal, port) = (new Pair($"{destination.Address}", destination.Address, true), destination.Port);
        lock (_told)
        {
            List<Pair> known = [.. _told.Where(one => one.Address.Equals(literal.Address)).Reverse(), literal];
            var pair = known.Find(one => one.IsPrivate) ?? known.Where(one => names.Opens(one.Name, port))
                .MinBy(one => names.OpensOnlyAsPublic(one.Name, port))
                ?? throw new Refusal(Refusal.Denied, names.WhyNot(known[0].Name, port));
            if (pair != literal)
                Use(pair);
            return new(pair.Name, port, pair.IsReal ? pair.Address : null, pair.IsPrivate);
        }
    }

    void Use(Pair pair)
    {
        if (!_told.Remove(pair) && _told.Count == PairsMax)
            _told.RemoveAt(0);
        _told.Add(pair);
    }

    /// <summary>Counts through <see cref="StackHost.OutboundRange"/>.</summary>
    IPAddress Substitute()
    {
        while (true)
        {
            var number = _substitutes = (_substitutes + 1) % (1 << 17);
            var address = new IPAddress([198, (byte)(18 + (number >> 16)), (byte)(number >> 8), (byte)number]);
            if (!rules.Reveals(address) && !_told.Exists(one => one.Address.Equals(address)))
                return address;
        }
    }

    sealed record Pair(string Name, IPAddress Address, bool IsReal, bool IsPrivate = false);
}
