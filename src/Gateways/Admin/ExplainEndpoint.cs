using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Gateways.Admin;

/// <summary>Streams the reward calculation of each frame as JSON Lines.</summary>
sealed class ExplainEndpoint(AdminContext context)
{
    readonly EarningsAuditor? _audit = EarningsAuditor.Of(context.System);

    public async Task HandleAsync(HttpContext http)
    {
        var query = new AccountQuery(
            (ulong?)http.OptionalNumber(EarningRoutes.From), (ulong?)http.OptionalNumber(EarningRoutes.To),
            (ulong?)http.OptionalNumber(EarningRoutes.Epoch), Profiles(http));
        if (query.From > query.To)
            throw AdminException.BadRequest($"from ({query.From}) must not be greater than to ({query.To})");
        var audit = _audit ?? throw AdminException.NotFound("this node has no journal");
        var known = await context.Actors.Consensus.Ask<ChainEarnings>(new GetEarnings(0), context.AskTimeout);
        await JsonLines.AllAsync(
            http, audit.ExplainAsync(query, context.Views.NameOf, known.Rejected), EarningRoutes.Explain.Line);
    }

    static RewardProfile[] Profiles(HttpContext http)
        => [.. http.Text(EarningRoutes.Profile).Split(',', StringSplitOptions.RemoveEmptyEntries).Distinct()
            .Select(name => RewardProfile.Find(name) ?? throw AdminException.BadRequest(
                $"there is no reward profile {name}"))];
}
