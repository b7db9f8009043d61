using System.Text.Json.Nodes;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>A parameter of a route. It is in the query unless it is a header or the route's path names it.</summary>
sealed record RouteParameter(string Name, string Description, JsonObject Schema)
{
    public bool IsRequired { get; init; }

    public bool IsHeader { get; init; }

    public RouteParameter Required() => this with { IsRequired = true };

    public static RouteParameter Text(string name, string description)
        => new(name, description, JsonSchemas.Typed("string"));

    public static RouteParameter Header(string name, string description)
        => Text(name, description) with { IsHeader = true };

    public static RouteParameter Repeated(string name, string description)
        => new(name, description, new() { ["type"] = "array", ["items"] = JsonSchemas.Typed("string") });

    public static RouteParameter OneOf(string name, string description, params string[] values)
        => new(name, description, new() { ["type"] = "string", ["enum"] = JsonSchemas.Strings(values) });

    public static RouteParameter Flag(string name, string description) => OneOf(name, description, "true", "false");

    public static RouteParameter Number(string name, string description, int min = 0)
        => new(name, description, new() { ["type"] = "integer", ["format"] = "int64", ["minimum"] = min });

    public static RouteParameter Number(string name, string description, int min, int max, int absent) => new(
        name, description, new() { ["type"] = "integer", ["minimum"] = min, ["maximum"] = max, ["default"] = absent });
}
