using System.Diagnostics.CodeAnalysis;
using QuilActors.Hocon;
using QuilActors.Host.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Settings;

/// <summary>Reads <c>quil.p2p.relays</c> and <c>quil.p2p.relay</c>.</summary>
static class RelayReader
{
    /// <summary>Leaves room for a direct address in a holder's offer.</summary>
    public const int RelaysMax = 3;

    public const string AddressRule = "use the address that the relay logs at its start: /ip4/HOST/tcp/PORT/p2p/ID";

    public static List<Multiaddr> ReadRelays(HoconReader p2p, SettingsProblems problems)
    {
        var found = new List<Multiaddr>();
        foreach (var text in p2p.TextList("relays"))
        {
            if (!TryReadAddress(text, out var relay))
                problems.Add($"{p2p.FullPath}.relays", $"'{text}' is not a relay's address; {AddressRule}");
            else if (!found.Contains(relay))
                found.Add(relay);
        }
        if (found.Count > RelaysMax)
            problems.Add($"{p2p.FullPath}.relays", $"must have at most {RelaysMax} addresses");
        return found;
    }

    /// <summary>Also accepts a trailing /p2p-circuit, as other libp2p programs write it.</summary>
    public static bool TryReadAddress(string text, [NotNullWhen(true)] out Multiaddr? relay)
    {
        if (!Multiaddr.TryParse(text.Trim().TrimEnd('/'), out relay))
            return false;
        if (relay.Peer is null)
            relay = relay with { Peer = relay.Relay, Relay = null };
        return relay is { Peer: not null, Relay: null } && relay.IsFor(Reach.Machine);
    }

    /// <summary>Null if the node does not relay.</summary>
    public static RelaySettings? ReadServer(HoconReader c, SettingsProblems problems)
    {
        var allow = new List<PeerId>();
        foreach (var text in c.TextList("allow"))
        {
            if (Bytes32.TryParse(text, out var key))
                allow.Add(PeerId.FromEd25519(key.ToArray()));
            else if (PeerId.TryParse(text.Split('/')[^1], out var peer))
                allow.Add(peer);
            else
                problems.Add($"{c.FullPath}.allow", $"'{text}' must be a peer id, or a public key of 64 hex digits");
        }
        var listen = IsOff(c, "listen") ? null : SettingsLoader.EndPoint(c, "listen", problems);
        var circuitsMax = c.Int("circuits-max", atLeast: 8, atMost: 4_096);
        var bytesPerSecond = c.Bytes("bytes-per-second", atLeast: 128 << 10);
        c.Done();
        return listen is null ? null : new RelaySettings(listen, allow, circuitsMax, bytesPerSecond);
    }

    public static bool IsOff(HoconReader c, string key)
        => c.TextOrNull(key)?.Trim().ToLowerInvariant() is null or "off" or "false" or "no";
}
