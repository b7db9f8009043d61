using System.Collections.Frozen;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The headers that only the node may send to a process app. The node connects from the app's own loopback
/// address, which servers trust by default.</summary>
static class ProxyHeaders
{
    public const string For = "X-Forwarded-For", Host = "X-Forwarded-Host", Proto = "X-Forwarded-Proto";

    /// <summary>Marks a request of the node itself. Its value is the kind of trigger, or <c>invoke</c>.</summary>
    public const string Event = "x-quil-event";

    static readonly FrozenSet<string> Dropped = FrozenSet.Create(StringComparer.OrdinalIgnoreCase,
        // These describe the client.
        For, Host, Proto, "Forwarded", "X-Real-IP", "X-Forwarded-Port", "X-Forwarded-Protocol", "X-Forwarded-Scheme",
        "X-Forwarded-Ssl",
        // These replace the path in some servers, which would expose that of a trigger.
        "X-Forwarded-Prefix", "X-Original-URL", "X-Rewrite-URL", "Script-Name", "Path-Info",
        // The node answers this one itself.
        "Expect");

    public static bool IsOfNode(string name) => name.StartsWith("x-quil-", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a client's header is left out. WSGI does not tell underscores from hyphens.</summary>
    public static bool IsDropped(string name)
    {
        name = name.Replace('_', '-');
        return IsOfNode(name) || Dropped.Contains(name);
    }
}
