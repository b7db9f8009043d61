namespace QuilActors.Cli.Apps;

/// <summary>What a deploy tells the node besides the app itself.</summary>
/// <param name="Project">See <see cref="ProjectIdentity"/>.</param>
sealed record DeployConsent(bool DiscardsFiles = false, params IReadOnlyList<string> Project)
{
    public TRoute Route<TRoute>(TRoute route) where TRoute : AdminRoute => Project.Aggregate(
        route.With(AppRoutes.DiscardFiles, DiscardsFiles), static (all, mark) => all.With(AppRoutes.Project, mark));
}
