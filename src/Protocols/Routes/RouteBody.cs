namespace QuilActors.Protocols.Routes;

/// <summary>One representation of a request or response.</summary>
/// <param name="Type">Of the body, or of each line of a stream; null if no C# type describes it.</param>
sealed record RouteBody(string MediaType, Type? Type = null)
{
    public string[] RequiredFields { get; init; } = [];

    public static implicit operator RouteBody(string mediaType) => new(mediaType);

    public static RouteBody Json<T>() => new("application/json", typeof(T));

    public static RouteBody Lines<T>() => new("application/x-ndjson", typeof(T));
}
