using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Asks the current members about their machines. It needs no majority.</summary>
sealed class ServerSurvey(AdminContext context)
{
    static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(5), TrialTimeout = TimeSpan.FromSeconds(30);

    public async Task<ServerView[]> RunAsync()
    {
        var standing = await context.Actors.Consensus.Ask<MembershipStatus>(GetMembers.Instance, context.AskTimeout);
        if (standing.Members.Count == 0)
            throw new AdminException(503, AdminErrors.Unavailable, "the node is still loading the chain", "try again");
        var peers = await context.Actors.Net.Ask<PeerList>(new GetPeers(), context.AskTimeout);
        var servers = await Task.WhenAll(
            from fact in standing.Members
            let member = fact.Member
            where member.State is not (MemberState.Left or MemberState.Kicked)
                && !standing.KeyHistory.Excludes(member.PublicKey)
            select ViewAsync(context.Views.NameOrAddress(member.Address), member.PublicKey, member.State, peers));
        return [.. servers.OrderBy(static one => one.Name, StringComparer.Ordinal)];
    }

    /// <summary>Whether some member may be able to run an app with volumes. One that does not answer counts as able.
    /// </summary>
    public async Task<bool> MayRunAsync(AppProcess process, StackSupport own)
    {
        if (own.Suits(process))
            return true;
        var answers = await Task.WhenAll(
            from server in await RunAsync()
            where !server.IsSelf
            select PeerProtocols.Stacks.AskAsync(
                context.Actors.Net, PeerId.FromEd25519(server.PublicKey.ToArray()), default, TrialTimeout));
        return Array.Exists(answers, one => one?.Suits(process) != false);
    }

    async Task<ServerView> ViewAsync(string name, Bytes32 key, MemberState state, PeerList peers)
    {
        var id = PeerId.FromEd25519(key.ToArray());
        var view = new ServerView(name, key, $"{state}", IsSelf: id == peers.Self, IsReachable: true);
        if (view.IsSelf)
        {
            return view with
            {
                Version = context.Feed.Status?.Version,
                Host = peers.Advertised.MaxBy(static one => one.Reach)?.Host,
                Usage = context.MeasureUsage?.Invoke(),
            };
        }
        if (peers.Items.FirstOrDefault(one => one.Id == id) is not { Silence: null } peer)
            return view with { IsReachable = false };
        var asked = context.Time.GetTimestamp();
        var usage = await PeerProtocols.Usage.AskAsync(context.Actors.Net, id, default, PeerTimeout);
        // The last ping may have met a node that was still starting.
        TimeSpan?[] roundTrips = [peer.RoundTrip, usage is null ? null : context.Time.GetElapsedTime(asked)];
        return view with
        {
            Version = peer.Agent.Split('/', 2)[^1],
            Host = peer.Addresses is [var connected, ..] ? connected.Host : null,
            RoundTripMilliseconds = roundTrips.Min()?.TotalMilliseconds,
            Usage = usage,
        };
    }
}
