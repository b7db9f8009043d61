using System.Globalization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Routes;

/// <summary>Gives values to a route's parameters, and builds the URL. A null value leaves its parameter out.</summary>
static class RouteArguments
{
    public static TRoute With<TRoute>(this TRoute route, RouteParameter parameter, string? value)
        where TRoute : AdminRoute
    {
        if (value is null)
            return route;
        Invariant.Require(Array.Exists(route.Parameters, one => one.Name == parameter.Name && !one.IsHeader),
            "a route declares the parameters that it is given");
        return route with { Arguments = [.. route.Arguments, (parameter.Name, value)] };
    }

    /// <param name="value">Any signed or unsigned integer converts to this type.</param>
    public static TRoute With<TRoute>(this TRoute route, NumberParameter parameter, decimal? value)
        where TRoute : AdminRoute
        => route.With(parameter, value?.ToString(CultureInfo.InvariantCulture));

    public static TRoute With<TRoute>(this TRoute route, FlagParameter parameter, bool value)
        where TRoute : AdminRoute
        => route.With(parameter, value ? "true" : null);

    /// <summary>The path and the query, with all values escaped.</summary>
    public static string Target(this AdminRoute route)
    {
        var (path, query) = (route.Path.Replace("**", "", StringComparison.Ordinal), "");
        foreach (var (name, value) in route.Arguments)
        {
            if (path.Contains($"{{{name}}}", StringComparison.Ordinal))
                path = path.Replace($"{{{name}}}", Uri.EscapeDataString(value), StringComparison.Ordinal);
            else
                query += $"{(query.Length == 0 ? '?' : '&')}{name}={Uri.EscapeDataString(value)}";
        }
        Invariant.Require(!path.Contains('{', StringComparison.Ordinal), "each parameter of a path has a value");
        return path + query;
    }
}
