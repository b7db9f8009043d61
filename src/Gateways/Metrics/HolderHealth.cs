namespace QuilActors.Gateways.Metrics;

/// <summary>The health of a standalone holder, for its probe and its metrics.</summary>
static class HolderHealth
{
    // The probes need no token, so they name no paths.
    public static string? ProblemOf(HolderProcessView view) => view switch
    {
        { PortMapping.HasFailed: true } when view.Problem == view.PortMapping.Problem
            => "its router forwards no port; see `quil holder status`",
        { Problem: not null } => "the disk failed or is full, a relay is unreachable, or a certificate is unusable",
        { DamagedPieces: > 0 } => "pieces are damaged or unreadable",
        { UnlistedPieces: > 0 } => "its list lacks stored pieces; see `quil holder status`",
        { Market.Deals: var deals } when deals.Any(static deal => deal is { IsUnknown: true, IsInTrash: false })
            => "the market does not know one of its deals; see `quil holder status`",
        { Market: { Problem: not null, State: not OfferStates.Own } }
            => "the market is unreachable or refuses it, or another copy of it runs",
        { Market.State: OfferStates.Unfunded or OfferStates.Unreachable } => "it cannot make its offer",
        { Market.Tickets.Problem: not null } => "its winning tickets expire unpaid; see `quil holder status`",
        { Market.Validator: { Problem: not null } or { State: ValidatorStates.Slashed } }
            => "its validator needs attention; see `quil validator status`",
        _ => null,
    };
}
