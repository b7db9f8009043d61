using System.Text.Json.Serialization.Metadata;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>What routing does not know about a route: its purpose, parameters and bodies.</summary>
/// <param name="Route">Method and path. A path without a leading slash is relative to <c>/api/v1/</c>.</param>
sealed record RouteDescription(string Route, string Summary, params RouteBody[] Responses)
{
    public string Key => Route.Contains(" /") ? Route : Route.Replace(" ", " /api/v1/");

    public int[] Statuses { get; init; } = [Responses.Length == 0 ? 204 : 200];

    public RouteParameter[] Parameters { get; init; } = [];

    public RouteBody[] Requests { get; init; } = [];

    public string Remark { get; init; } = "";

    public RouteDescription Status(params int[] statuses) => this with { Statuses = statuses };

    public RouteDescription With(params RouteParameter[] more) => this with { Parameters = [.. Parameters, .. more] };

    public RouteDescription Takes(params RouteBody[] bodies) => this with { Requests = bodies };

    public RouteDescription TakesJson(JsonTypeInfo type, params string[] requiredFields)
        => Takes(new RouteBody("application/json", type) { RequiredFields = requiredFields });

    public RouteDescription Note(string remark) => this with { Remark = remark };
}

/// <summary>One representation of a request or response.</summary>
/// <param name="Type">Of the body, or of each line of a stream; null if no C# type describes it.</param>
sealed record RouteBody(string MediaType, JsonTypeInfo? Type = null)
{
    public string[] RequiredFields { get; init; } = [];

    public static implicit operator RouteBody(JsonTypeInfo type) => new("application/json", type);

    public static implicit operator RouteBody(string mediaType) => new(mediaType);

    public static RouteBody Lines(JsonTypeInfo type) => new("application/x-ndjson", type);
}
