using System.Net;
using QuilActors.Actors.Net;
using QuilActors.Hocon;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Settings;

/// <summary><c>quil.validator</c>.</summary>
sealed record ValidatorSettings(IPEndPoint? Listen, IReadOnlyList<Multiaddr> Announce, bool FollowsAlways)
{
    /// <summary>From a holder's port to its ledger node's, past the other ports of a local market.</summary>
    public const int PortOffset = 200;

    /// <summary>Room for all seats, for those that are drawn, and for as many strangers.</summary>
    const int PeersMax = 3 * ValidatorTerms.SeatsMax;

    public static ValidatorSettings Read(HoconReader c, SettingsProblems problems)
    {
        var settings = new ValidatorSettings(SettingsLoader.EndPointOrNull(c, "listen", problems),
            AnnounceReader.Read(c, problems), c.Bool("follow-always"));
        c.Done();
        return settings;
    }

    /// <summary>The ledger node's network; null if it has no port.</summary>
    public P2pSettings? Beside(P2pSettings holder)
    {
        var port = Listen?.Port ?? holder.Listen.Port + PortOffset;
        if (port > IPEndPoint.MaxPort || (Listen is null && !holder.IsListening))
            return null;
        return new P2pSettings(Listen ?? new IPEndPoint(holder.Listen.Address, port), [], PeersMax, DiscoveryMode.Off,
            holder.PeersWanted, holder.Security)
        {
            Announce = Announce is [] ? [.. holder.Announce.Select(one => one with { Port = (ushort)port })] : Announce,
        };
    }
}
