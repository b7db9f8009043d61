using System.Net;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>An entry of an outbound list: an origin, an origin whose host begins with <c>*.</c>, or <c>*</c>.</summary>
/// <param name="Host">In lower-case ASCII. An IPv6 address has no brackets.</param>
sealed record OutboundOrigin(string Scheme, string Host, int Port)
{
    /// <summary>The valid forms, for error messages.</summary>
    public const string Forms
        = "an origin such as https://api.example, https://*.example:8443 or tcp://db.example:5432, or *";

    public static readonly OutboundOrigin Any = new("", "*", 0);

    /// <summary>Every port of every public address, except for <see cref="MemberPorts"/>. Only an operator's list can
    /// have it.</summary>
    public static readonly OutboundOrigin Public = new("", "public", 0);

    /// <summary>Null if the host is a name.</summary>
    public IPAddress? Address => IPAddress.TryParse(Host, out var address) ? IpReach.Plain(address) : null;

    /// <summary>Null if the text is none of the valid forms.</summary>
    public static OutboundOrigin? Parse(string text)
    {
        text = text.Trim();
        if (text == Any.Host)
            return Any;
        var plain = text.Replace("://*.", "://", StringComparison.Ordinal);
        if (!Uri.TryCreate(plain, UriKind.Absolute, out var url) || url is not { PathAndQuery: "/", Fragment: "" }
            || Of(url, allowsTcp: true) is not { } origin)
            return null;
        return plain == text ? origin : origin.Address is null ? origin with { Host = "*." + origin.Host } : null;
    }

    public static OutboundOrigin? ParseOfOperator(string text) => text.Trim() == Public.Host ? Public : Parse(text);

    /// <summary>Null unless the URL is HTTP or HTTPS, has a valid host, and contains no user name.</summary>
    /// <param name="allowsTcp">Whether it may also be <c>tcp://HOST:PORT</c>.</param>
    public static OutboundOrigin? Of(Uri url, bool allowsTcp = false)
    {
        try
        {
            return url is { UserInfo: "", Port: > 0 }
                && (url.Scheme, allowsTcp) is ("http" or "https", _) or ("tcp", true)
                ? new(url.Scheme, url.IdnHost.TrimEnd('.').ToLowerInvariant(), url.Port)
                : null;
        }
        catch (UriFormatException)
        {
            return null;
        }
    }

    public bool Covers(OutboundOrigin target) => this == Any || this == Public || this == target
        || (Host is ['*', .. var suffix] && (Scheme, Port) == (target.Scheme, target.Port)
            && target.Host.EndsWith(suffix, StringComparison.Ordinal));

    /// <summary>The ports of a host that this entry opens to a process. For <c>*</c> they are those of the web.
    /// For <c>public</c> it lists only those of the web and of mail.</summary>
    public int[] PortsOf(string host) => this == Any ? [80, 443] : this == Public ? [80, 443, 25, 465, 587, 993, 995]
        : Covers(this with { Host = host }) ? [Port] : [];

    /// <summary>Whether a process may connect. <c>*</c> is only for names.</summary>
    public bool Opens(string host, int port) => this == Public
        || (IPAddress.TryParse(host, out var address) ? address.Equals(Address) && port == Port
            : PortsOf(host).Contains(port));

    public override string ToString() => this == Any || this == Public ? Host
        : $"{Scheme}://{(Host.Contains(':') ? $"[{Host}]" : Host)}"
            + ((Scheme, Port) is ("http", 80) or ("https", 443) ? "" : $":{Port}");
}
