using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What a deploy tells the node besides the app itself.</summary>
/// <param name="Project">See <see cref="ProjectIdentity"/>.</param>
sealed record DeployConsent(bool DiscardsFiles = false, params IReadOnlyList<string> Project)
{
    public bool AdoptsData { get; init; }

    public static Option<bool> AdoptOption()
        => new(BuildFlags.AdoptData) { Description = "use the data that a removed app of this name has left" };

    public TRoute Route<TRoute>(TRoute route) where TRoute : AdminRoute => Project.Aggregate(
        route.With(AppRoutes.DiscardFiles, DiscardsFiles).With(AppRoutes.AdoptData, AdoptsData),
        static (all, mark) => all.With(AppRoutes.Project, mark));
}
