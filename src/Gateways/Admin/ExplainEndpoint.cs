using System.Globalization;
using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Ledger;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Gateways.Admin;

/// <summary>Streams the reward calculation of each frame as JSON Lines.</summary>
sealed class ExplainEndpoint(AdminContext context)
{
    readonly EarningsDesk? _audit = EarningsDesk.Of(context.System);

    public async Task HandleAsync(HttpContext http)
    {
        var query = new AccountQuery(Number(http, "from"), Number(http, "to"), Number(http, "epoch"), Profiles(http));
        if (query.From > query.To)
            throw AdminException.BadRequest($"from ({query.From}) must not be greater than to ({query.To})");
        var audit = _audit ?? throw AdminException.NotFound("this node has no journal");
        var known = await context.Actors.Consensus.Ask<ChainEarnings>(new GetEarnings(0), context.AskTimeout);
        await JsonLines.AllAsync(
            http, audit.ExplainAsync(query, context.Views.NameOf, known.Rejected), AdminJson.Default.FrameAccountView);
    }

    static ulong? Number(HttpContext http, string name)
        => http.Request.Query[name].ToString() is not { Length: > 0 } text ? null
            : uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
            : throw AdminException.BadRequest($"{name} must be an integer from 0 to {uint.MaxValue}");

    static RewardProfile[] Profiles(HttpContext http)
        => [.. http.Request.Query["profile"].ToString().Split(',', StringSplitOptions.RemoveEmptyEntries).Distinct()
            .Select(name => RewardProfile.Find(name) ?? throw AdminException.BadRequest(
                $"there is no reward profile {name}"))];
}
