using System.Net;
using System.Net.Sockets;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides where apps may send requests. A name can resolve to any address, so origins and addresses are
/// checked separately.</summary>
/// <param name="allowed">The operator's list.</param>
sealed class OutboundRules(IReadOnlyList<OutboundOrigin> allowed)
{
    public const string Setting = "quil.apps.outbound";

    static readonly IPNetwork GlobalIpv6 = IPNetwork.Parse("2000::/3"), Nat64 = IPNetwork.Parse("64:ff9b::/96");

    /// <summary>Special-purpose ranges (RFC 6890) beyond those of <see cref="IpReach"/>, and Azure's host agent.
    /// </summary>
    static readonly IPNetwork[] Special = Array.ConvertAll<string, IPNetwork>(
    [
        "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
        "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20", "168.63.129.16/32",
    ], IPNetwork.Parse);

    public IReadOnlyList<OutboundOrigin> Allowed => allowed;

    /// <summary>Recognizes the node's own admin API, which no list can allow.</summary>
    public Func<IPAddress, int, bool> IsAdminPort { get; init; } = (_, _) => false;

    /// <summary>The setting that has the operator's list.</summary>
    public string Key { get; init; } = Setting;

    /// <summary>For a preview's build: its app, and the entries of the operator's list that it does not get.</summary>
    (string? App, OutboundOrigin[] Entries) Withheld { get; init; } = (null, []);

    /// <summary>The rules of the other entries, which may open the ports of members.</summary>
    public OutboundRules WithoutPublic => field ??= new([.. allowed.Where(entry => entry != OutboundOrigin.Public)]);

    /// <summary>Without the entries for private addresses, unless they are named. Null keeps all.</summary>
    /// <param name="previewOf">The app whose settings name them.</param>
    public OutboundRules WithPrivate(IReadOnlyList<string>? named, string? previewOf = null)
    {
        if (named is null)
            return this;
        var kept = allowed.Where(entry => entry.Address is not { } address || IsPublic(address)
            || named.Any(text => OutboundOrigin.Parse(text)?.Covers(entry) == true)).ToList();
        return new(kept) { IsAdminPort = IsAdminPort, Key = Key, Withheld = (previewOf, [.. allowed.Except(kept)]) };
    }

    /// <returns>Null unless the operator allows it, but not to this preview's build.</returns>
    public string? RemedyOfPreview(IPAddress? address, int port)
        => Array.Find(Withheld.Entries, one => one.Port == port && one.Address!.Equals(address)) is { } entry
            ? "a preview's build reaches that private address only after "
                + $"`quil app previews {Withheld.App ?? "APP"} on --outbound {entry}`, with its other options"
            : null;

    public bool Covers(OutboundOrigin origin) => allowed.Any(entry => entry.Covers(origin));

    /// <summary>Whether an app may learn that a name has this address.</summary>
    public bool Reveals(IPAddress address) => IsPublic(address) || allowed.Any(entry => address.Equals(entry.Address));

    /// <summary>The parts of an app's entry that the operator allows.</summary>
    public IEnumerable<OutboundOrigin> Narrow(OutboundOrigin ofApp)
        => allowed.Where(ofApp.Covers).Concat(Covers(ofApp) ? [ofApp] : []);

    /// <param name="ofApp">The app's list.</param>
    /// <exception cref="Refusal">The URL is invalid, or one of the two lists lacks its origin.</exception>
    public OutboundOrigin RequireOrigin(Uri url, IReadOnlyList<string> ofApp)
    {
        var origin = OutboundOrigin.Of(url)
            ?? throw Input.Wrong("the URL", "HTTP or HTTPS, with a valid host and without a user name or password");
        var operatorNeeds = Covers(origin) ? "" : $"; the node's operator must add \"{origin}\" to {Key}";
        var appNeeds = ofApp.Any(entry => OutboundOrigin.Parse(entry)?.Covers(origin) == true)
            ? "" : $"; app.conf needs: outbound = [\"{origin}\"]";
        return appNeeds + operatorNeeds is { Length: > 0 } needs
            ? throw new Refusal(Refusal.Denied, $"requests to {origin} are not allowed{needs}")
            : origin;
    }

    /// <summary>The addresses of a host to which the node may connect.</summary>
    /// <param name="members">Null unless the host is allowed only as a public one.</param>
    /// <exception cref="Refusal">There is none. The message reveals no address that the operator has not listed.
    /// </exception>
    public IPAddress[] RequireAddresses(
        string host, int port, IEnumerable<IPAddress> found, MemberPorts? members = null)
    {
        var plain = found.Select(IpReach.Plain).ToList();
        if (plain.Exists(address => IsAdminPort(address, port)))
            throw new Refusal(Refusal.Denied, $"{host}:{port} is the node's admin port, which no app may reach");
        if (plain.Exists(address => members?.Contains(Translated(address), port) == true && !IsListed(address, port)))
        {
            throw new Refusal(Refusal.Denied, $"{host}:{port} is a member's port that serves no app; the node's "
                + $"operator must add its IP address and port to {Key}, as in \"tcp://ADDRESS:{port}\"");
        }
        if (plain.Where(address => IsPublic(address) || IsListed(address, port)).ToArray() is [_, ..] usable)
            return usable;
        var remedy = plain.Select(address => RemedyOfPreview(address, port)).FirstOrDefault(one => one is not null)
            ?? $"the node's operator must add its IP address and port to {Key}, as in \"http://ADDRESS:{port}\"";
        throw new Refusal(Refusal.Denied, $"{host} has no public address; {remedy}");
    }

    bool IsListed(IPAddress address, int port)
        => allowed.Any(entry => entry.Port == port && address.Equals(entry.Address));

    static IPAddress Translated(IPAddress address)
        => Nat64.Contains(address) ? new(address.GetAddressBytes().AsSpan(^4)) : address;

    public static bool IsPublic(IPAddress address) => Nat64.Contains(address) ? IsPublic(Translated(address))
        : IpReach.Of(address) == Reach.Everywhere && !Special.Any(net => net.Contains(address))
            && (address.AddressFamily == AddressFamily.InterNetwork || GlobalIpv6.Contains(address));
}
