namespace QuilActors.Cli.Apps;

/// <summary>The argument that names an app. Like a host name, it is case-insensitive.</summary>
sealed class AppArgument : Argument<string>
{
    public AppArgument(string label = "app")
        : base(label)
    {
        Description = "app name";
        CustomParser = result =>
        {
            var name = NameIn(result.Tokens[0].Value);
            if (name is null)
                result.AddError($"'{result.Tokens[0].Value}' is not an app name; use letters, digits and hyphens");
            return name;
        };
    }

    /// <summary>Null if the text is not an app's name.</summary>
    public static string? NameIn(string text)
    {
        // Shells complete the app's folder with a trailing slash.
        var name = text.Trim().TrimEnd('/').ToLowerInvariant();
        return name.Length > 0 && name.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-') ? name : null;
    }

    /// <summary>The route for the app that the command names.</summary>
    public TRoute Route<TRoute>(ParseResult parsed, TRoute route) where TRoute : AdminRoute
        => route.With(AppRoutes.App, parsed.GetValue(this));
}
