using QuilActors.Actors.Apps;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Alerts;

/// <summary>Both ends of the protocol by which a member asks the others for their health. Thread-safe.</summary>
sealed class HealthSurvey(ServicesSettings node)
{
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
    static readonly HealthIssue Starting = new(HealthModel.Startup, true, "it is starting", "wait");

    readonly AppMembers _members = new(node);

    /// <inheritdoc cref="ServerHealth.HasTable"/>
    public bool HasTable { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <inheritdoc cref="ServerHealth.HasChannels"/>
    public bool HasChannels { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    AdminFeed Feed => node.Ports.Feed;

    public ServerHealth Own() => new(
        [.. Feed.Status?.Health?.Issues.Take(ServerHealth.IssuesMax) ?? [Starting]],
        node.Ports.Alerts!.Addresses ?? PublicAddress(), node.Ports.Alerts.HasProgram, HasTable, HasChannels)
    { IPv6Candidates = node.Ports.Alerts.IPv6Candidates };

    /// <returns>Sorted by name.</returns>
    public async Task<SurveyedServer[]> RunAsync(AlertRows rows) => await Task.WhenAll((await _members.FetchAsync())
        .Where(one => one.IsCurrent && (one.IsConnected || IsExpected(one)))
        .OrderBy(static one => one.Name, StringComparer.Ordinal)
        .Select(async member => new SurveyedServer(member.Name, await AskAsync(member))
        {
            IsDrained = rows.IsDrained(member.Key),
            MayBeAway = !IsExpected(member),
        }));

    bool IsExpected(AppMember member) => member.IsActive || Feed.Vitals.Facts.Evicted.Contains(member.Name);

    string[]? PublicAddress() => Feed.Advertised.FirstOrDefault(
        static one => one is { Kind: HostKind.Ip4, Reach: Reach.Everywhere, Relay: null }) is { } found
            ? [found.Host] : null;

    async Task<ServerHealth?> AskAsync(AppMember member) => member.Key == _members.Self ? Own()
        : member.Peer is { } peer ? await PeerProtocols.Health.AskAsync(node.Net, peer.Id, new byte[1], Timeout) : null;
}
