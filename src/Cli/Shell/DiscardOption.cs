using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Shell;

/// <summary>The option with which a command agrees to <see cref="AppRoutes.DiscardFiles"/>.</summary>
sealed class DiscardOption : Option<bool>
{
    public DiscardOption()
        : base(BuildFlags.DiscardFiles) => Description = "even if files outside volumes are lost";

    public TRoute Route<TRoute>(ParseResult parsed, TRoute route) where TRoute : AdminRoute
        => route.With(AppRoutes.DiscardFiles, parsed.GetValue(this));
}
