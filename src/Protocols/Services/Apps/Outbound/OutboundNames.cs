using System.Net;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A host that a sandbox may reach, and the address that stands for it inside.</summary>
sealed record OutboundRoute(string Host, IPAddress Address, IReadOnlyList<int> Ports, bool IsPrivate = false);

/// <summary>The hosts that both the app's and the operator's list allow one sandbox. Where its connections cannot be
/// redirected, it also assigns them addresses inside; only that part is not thread-safe.</summary>
sealed class OutboundNames
{
    /// <summary>Beyond this many names, the least recently resolved one loses its address.</summary>
    public const int NamesMax = 256;

    public static readonly IPAddress Resolver = IPAddress.Parse("127.0.0.53");

    readonly OrderedDictionary<string, OutboundRoute> _routes = [];
    readonly OutboundOrigin[] _wanted, _allowed, _listed;
    readonly OutboundRules _rules;
    readonly StackHost? _host;
    int _assigned;

    public OutboundNames(OutboundRules rules, IReadOnlyList<string> ofApp, StackHost? host = null)
    {
        (_rules, _host) = (rules, host);
        _wanted = [.. ofApp.Select(OutboundOrigin.Parse).OfType<OutboundOrigin>()];
        _allowed = [.. _wanted.SelectMany(rules.Narrow)];
        _listed = [.. _wanted.SelectMany(rules.WithoutPublic.Narrow)];
        Refusals = [.. _wanted.Where(entry => !rules.Narrow(entry).Any()).Select(NeedsOperator)];
    }

    /// <summary>A message for each of the app's entries that the operator does not allow.</summary>
    public IReadOnlyList<string> Refusals { get; }

    /// <summary>The hosts for which programs do not ask DNS. They keep their own addresses.</summary>
    public IEnumerable<OutboundRoute> Fixed =>
        from entry in _allowed
        let address = entry.Host == "localhost" ? IPAddress.Loopback : entry.Address
        where address is not null && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any)
        group entry.Port by address into ports
        select new OutboundRoute($"{ports.Key}", ports.Key, [.. ports.Distinct()]);

    /// <summary>What the loopback interface needs besides its own. glibc looks up no IPv4 addresses on a machine that
    /// has only 127.0.0.1, so this includes the resolver's.</summary>
    public IEnumerable<IPAddress> InterfaceAddresses
        => Fixed.Select(route => route.Address).Where(address => !IPAddress.IsLoopback(address)).Prepend(Resolver);

    public static IPAddress ResolverOf(StackHost? host) => host is null ? Resolver : StackHost.Resolver;

    public bool Allows(string name)
        => !IPAddress.TryParse(name, out _) && _allowed.Any(entry => entry.PortsOf(name).Length > 0);

    /// <summary>Records such as <c>_imap._tcp.example.org</c> belong to the name after their last underscore label.
    /// </summary>
    public bool AllowsRecordsOf(string name) => Allows(name)
        || Allows(string.Join('.', name.Split('.').Reverse().TakeWhile(label => !label.StartsWith('_')).Reverse()));

    /// <param name="host">A name or an address.</param>
    public bool Opens(string host, int port) => _allowed.Any(entry => entry.Opens(host, port));

    public bool OpensOnlyAsPublic(string host, int port)
        => Opens(host, port) && !_listed.Any(entry => entry.Opens(host, port));

    /// <summary>Null if the name is not allowed.</summary>
    /// <param name="forgotten">A name whose address is no longer valid.</param>
    /// <param name="ofPrivate">The ports of a private name, to which the lists do not apply.</param>
    public OutboundRoute? Resolve(string name, out string? forgotten, IReadOnlyList<int>? ofPrivate = null)
    {
        forgotten = null;
        if (_routes.Remove(name, out var known))
            return _routes[name] = known;
        int[] ports = [.. ofPrivate ?? _allowed.SelectMany(entry => entry.PortsOf(name)).Distinct()];
        if (ports.Length == 0 || IPAddress.TryParse(name, out _))
            return null;
        if (_routes.Count == NamesMax)
            _routes.Remove(forgotten = _routes.GetAt(0).Key);
        IPAddress address;
        do address = AddressOf(++_assigned);
        while (_routes.Values.Any(route => route.Address.Equals(address)));
        return _routes[name] = new(name, address, ports, ofPrivate is not null);
    }

    /// <summary>In a stack, a name without a dot means a service, unless the app's list has it.</summary>
    public bool MeansService(string name)
        => _host is not null && !name.Contains('.') && !_wanted.Any(entry => entry.Host == name);

    public string WhyNot(string name) => _wanted.FirstOrDefault(entry => entry.PortsOf(name).Length > 0) is { } wanted
        ? NeedsOperator(wanted.Port == 0 ? new("https", name, 443) : wanted with { Host = name })
        : $"connections to {name} are not allowed; app.conf needs outbound = [\"https://{name}\"] or "
            + $"[\"tcp://{name}:PORT\"], which {OutboundRules.Setting} must allow too";

    public string WhyNot(string host, int port)
    {
        var own = Array.Find(_wanted, entry => entry != OutboundOrigin.Any && entry.Opens(host, port));
        var needed = new OutboundOrigin(own?.Scheme ?? "tcp", host, port);
        return own is not null || _wanted.Contains(OutboundOrigin.Any) ? NeedsOperator(needed)
            : $"connections to {needed} are not allowed; app.conf needs outbound = [\"{needed}\"], "
                + $"which {OutboundRules.Setting} must allow too";
    }

    /// <summary>Counting through the range keeps an address that a program has cached from leading to another host.
    /// Outside a stack, that is 127.64.0.0/10.</summary>
    IPAddress AddressOf(int number) => _host?.OutboundAddress(number)
        ?? new([127, (byte)(64 | ((number >> 16) & 63)), (byte)(number >> 8), (byte)number]);

    string NeedsOperator(OutboundOrigin entry) => $"connections to {entry} are not allowed; "
        + (_rules.RemedyOfPreview(entry.Address, entry.Port)
            ?? $"the node's operator must add \"{entry}\" to {_rules.Key}")
        + (entry.Address is { } address && !OutboundRules.IsPublic(address) ? ""
            : $", or \"{OutboundOrigin.Public}\" for all public addresses");
}
