namespace QuilActors.Protocols.Routes;

/// <summary>A parameter of a route. It is in the query unless it is a header or the route's path names it.</summary>
record RouteParameter(string Name, string Description)
{
    /// <summary>The valid values; empty for any text.</summary>
    public string[] Values { get; init; } = [];

    public bool IsRequired { get; init; }

    public bool IsRepeated { get; init; }

    /// <summary>The text is a number that may have a fraction.</summary>
    public bool IsDecimal { get; init; }

    public bool IsHeader { get; init; }

    /// <summary>The value may hold users' data or a secret, so the audit log leaves it out.</summary>
    public bool IsPrivate { get; init; }

    public RouteParameter Required() => this with { IsRequired = true };
}

/// <summary>A parameter that is <c>true</c> or <c>false</c>, and false if it is absent.</summary>
sealed record FlagParameter(string Name, string Description) : RouteParameter(Name, Description);

/// <summary>A non-negative integer.</summary>
sealed record NumberParameter(
    string Name, string Description, long Min = 0, long Max = long.MaxValue, long? Default = null)
    : RouteParameter(Name, Description)
{
    public static NumberParameter Limit(string name, int max, int absent, int min = 1)
        => new(name, "The maximum number of items.", min, max, absent);
}
