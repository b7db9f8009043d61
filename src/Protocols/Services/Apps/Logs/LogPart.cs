namespace QuilActors.Protocols.Services.Apps;

/// <summary>The parts of an app's log. Each has its own limits, so a flood in one displaces nothing of another.
/// </summary>
enum LogPart
{
    /// <summary>What the app has printed, and the node's messages about it.</summary>
    Output,

    /// <summary>The requests that are not <see cref="Problems"/>.</summary>
    Requests,

    /// <summary>Slow and failed requests.</summary>
    Problems,
}

/// <summary>The names by which a reader selects parts.</summary>
static class LogParts
{
    public const string Output = "output", Requests = "requests", Problems = "problems", All = "all";

    /// <exception cref="Refusal">The name is unknown.</exception>
    public static LogPart[] Named(string? name) => name switch
    {
        All => Enum.GetValues<LogPart>(),
        Requests => [LogPart.Requests, LogPart.Problems],
        Problems => [LogPart.Problems],
        null or Output => [LogPart.Output],
        _ => throw Input.Wrong($"the part '{name}'", $"{Output}, {Requests}, {Problems} or {All}"),
    };

    public static string NameOf(LogPart part)
        => part switch { LogPart.Requests => Requests, LogPart.Problems => Problems, _ => Output };
}
