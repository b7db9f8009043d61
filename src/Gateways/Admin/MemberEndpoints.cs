using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that list the network's members and request membership changes.</summary>
sealed class MemberEndpoints(AdminContext context) : ICommandPalette
{
    const int BodyBytesMax = 1 << 10;

    public string Name => "members";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil shard members", "members", http => AnswerAsync(http, GetMembers.Instance)),
        Aim("quil shard join", "members/join", MemberAim.Member),
        Aim("quil shard resume", "members/resume", MemberAim.Member),
        Aim("quil shard pause", "members/pause", MemberAim.Away),
        Aim("quil shard leave", "members/leave", MemberAim.Out),
        new("quil shard admit", HttpMethods.Post, "members/admit", AdmitAsync),
    ];

    PaletteCommand Aim(string verb, string route, MemberAim aim)
        => new(verb, HttpMethods.Post, route, http => AnswerAsync(http, new SetAim(aim)));

    async Task AdmitAsync(HttpContext http)
    {
        var asked = await AdminReply.ReadAsync(http, AdminJson.Default.AdmitRequest, BodyBytesMax);
        if (asked?.Who is not { } who)
            throw AdminException.BadRequest("'who' must be an address, or a public key of 64 hex digits");
        var known = await AskAsync(GetMembers.Instance);
        // An address can be resolved to a key only if its owner is an applicant or a member.
        var key = known.Applicants.Concat(known.Members.Select(static one => one.Member.PublicKey))
            .Where(key => ChainHashes.AddressOf(key) == who).DefaultIfEmpty(who).First();
        await AnswerAsync(http, new AdmitMember(key));
    }

    async Task AnswerAsync(HttpContext http, object question)
        => await AdminReply.JsonAsync(http, context.Views.MembersOf(await AskAsync(question)) with
        {
            Recoveries = [.. (context.Genesis?.Recoveries ?? []).Reverse()
                .Select(static one => new RecoveryView(one.From, one.MemberKeys))],
        }, AdminJson.Default.MembersView);

    async Task<MemberStanding> AskAsync(object question)
    {
        var standing = await context.Actors.Consensus.Ask<MemberStanding>(question, context.AskTimeout);
        return standing.Head > 0 || standing.Members.Count > 0 ? standing
            : throw new AdminException(
                503, AdminErrors.Unavailable, "the node is still loading the chain", "try again in a second");
    }
}
