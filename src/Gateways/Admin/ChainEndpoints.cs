using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for the dashboard's views of consensus and token supply.</summary>
sealed class ChainEndpoints(AdminContext context) : ICommandPalette
{
    const int SupplyYears = 10, SupplyPoints = 60, DaysPerYear = 365;

    /// <summary>Assumed doubling time of the stored data, in days.</summary>
    const double DoublingDays = 260;

    /// <summary>GiB stored at the start in the middle, low and high scenarios.</summary>
    const double World = 64, WorldSmall = 16, WorldLarge = 1024;
    const ulong Difficulty = 160_000, NextDifficulty = 100_000_000;
    const int Rings = 64;

    static readonly SupplyView _supply = new(
        $"Assumed: {World} GiB stored at the start, doubling every {DoublingDays} days. More data lowers the "
            + "issuance. Dashed lines: issuance at a difficulty of 10^8 or more, and the supply with "
            + $"{WorldSmall} or {WorldLarge} GiB at the start.",
        [.. Enumerable.Range(0, SupplyPoints + 1).Select(
            static i => PointOf(i * SupplyYears * DaysPerYear / SupplyPoints))]);

    public string Name => "chain";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        ChainRoutes.GetConsensus.Handle(_ => ConsensusAsync()),
        ChainRoutes.GetSupply.Handle(_ => _supply),
    ];

    async Task<ConsensusView> ConsensusAsync()
    {
        var round = context.Actors.Consensus.Ask<ChainRound>(GetRound.Instance, context.AskTimeout);
        var status = context.Actors.Consensus.Ask<ChainStatus>(GetChainStatus.Instance, context.AskTimeout);
        var view = context.Views.Consensus.Of(await round, await status, context.Feed.Reorgs);
        var facts = context.Feed.Vitals.Facts;
        return view.Votes is not { } votes ? view : view with
        {
            Votes = votes with
            {
                Silent = [.. votes.Silent.Union(facts.Unreachable)],
                Reason = votes.Reason is "" ? HealthModel.IsolationOf(facts) ?? "" : votes.Reason,
            },
        };
    }

    static SupplyPointView PointOf(int day)
    {
        var (point, next) = (At(World, Difficulty), At(World, NextDifficulty));
        return new SupplyPointView(day, point.WorldGib, point.PerDay, next.PerDay, point.Supply,
            At(WorldLarge, Difficulty).Supply, At(WorldSmall, Difficulty).Supply);

        SupplyPoint At(double world, ulong difficulty)
            => SupplyProjection.ByBasis(world, DoublingDays, difficulty, Rings, day);
    }
}
