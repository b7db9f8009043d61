using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that list the network's members and request membership changes.</summary>
sealed class MemberEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "members";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        MemberRoutes.List.Handle(_ => AnswerAsync(GetMembers.Instance)),
        Aim(MemberRoutes.Join, DesiredMembership.Member),
        Aim(MemberRoutes.Resume, DesiredMembership.Member),
        Aim(MemberRoutes.Pause, DesiredMembership.Away),
        Aim(MemberRoutes.Leave, DesiredMembership.Out),
        MemberRoutes.Admit.Handle(AdmitAsync),
        MemberRoutes.Revoke.Handle(RevokeAsync),
    ];

    AdminHandler Aim(AdminRoute<MembersView> route, DesiredMembership aim)
        => route.Handle(_ => AnswerAsync(new SetDesiredMembership(aim)));

    async Task<MembersView> AdmitAsync(HttpContext http)
    {
        var asked = await MemberRoutes.Admit.ReadAsync(http, context.Views.Chain);
        if (asked?.Who is not { } who)
            throw AdminException.BadRequest("'who' must be an address, or a public key of 64 hex digits");
        var known = await AskAsync(GetMembers.Instance);
        // An address can be resolved to a key only if its owner is an applicant or a member.
        var key = known.Applicants.Concat(known.Members.Select(static one => one.Member.PublicKey))
            .Where(key => ChainHashes.AddressOf(key) == who).DefaultIfEmpty(who).First();
        if (!known.KeyHistory.IsEmpty)
            await context.ChangeKeysAsync(new AdmitNode(key));
        return await AnswerAsync(new AdmitMember(key));
    }

    async Task<MembersView> RevokeAsync(HttpContext http)
    {
        var (node, known) = (http.PathValue(MemberRoutes.Node), await AskAsync(GetMembers.Instance));
        if (CoinAddress.ChainFault(node, context.Views.Chain) is { } fault)
            throw AdminException.BadRequest(fault);
        var isId = CoinAddress.TryParse(node, out var id, out _);
        var keys = context.Views.MembersOf(known).Items
            .Where(one => isId ? one.Address == id || one.PublicKey == id : one.Name == node)
            .Select(static one => one.PublicKey).Union(isId && known.KeyHistory.KeyFor(id) is not null ? [id] : []);
        if (keys.ToList() is not [var key])
        {
            throw new AdminException(404, AdminErrors.NotFound, $"'{node}' does not name one member or applicant",
                "use a name, address or key from `quil shard members -o wide`");
        }
        await context.ChangeKeysAsync(new RevokeNode(key));
        context.Actors.Storage.Tell(new AnnounceKeys(), ActorRefs.NoSender);
        return await AnswerAsync(new ExpelMember(key));
    }

    async Task<MembersView> AnswerAsync(object question)
    {
        var view = context.Views.MembersOf(await AskAsync(question));
        var (self, heard) = (context.Feed.Status?.PeerId, context.Feed.HeardPeers());
        return view with
        {
            Items = [.. view.Items.Select(
                one => one with { IsReachable = one.PeerId == self || heard.Contains(one.PeerId) })],
            Recoveries = [.. (context.Genesis?.Recoveries ?? []).Reverse()
                .Select(static one => new RecoveryView(one.From, one.MemberKeys))],
        };
    }

    async Task<MembershipStatus> AskAsync(object question)
    {
        var standing = await context.Actors.Consensus.Ask<MembershipStatus>(question, context.AskTimeout);
        return standing.Head > 0 || standing.Members.Count > 0 ? standing
            : throw new AdminException(
                503, AdminErrors.Unavailable, "the node is still loading the chain", "try again in a second");
    }
}
