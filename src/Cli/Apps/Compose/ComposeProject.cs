using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What a Compose project asks for.</summary>
/// <param name="Name">As Docker Compose would call it.</param>
/// <param name="Files">The names of the files that were merged.</param>
/// <param name="MountsConf">Whether the folder's app.conf belongs to a service.</param>
/// <param name="Inserted">The variables whose values were interpolated, and which may be secret.</param>
sealed record ComposeProject(
    string Name, IReadOnlyList<string> Files, IReadOnlyList<PlannedService> Services, ServicePort? Web,
    bool MountsConf, IReadOnlyDictionary<string, string> Inserted, Diagnostics Report)
{
    public required ComposeChoices Choices { get; init; }

    /// <summary>The variables that its files refer to, and that are missing or empty.</summary>
    public IReadOnlyList<string> Unset { get; init; } = [];

    /// <inheritdoc cref="AppStack.Ignored"/>
    public string? Ignored { get; init; }

    public StackReferences? References { get; init; }

    public AppStack Draft() => new([.. Services.Select(static service => service.Draft())])
    {
        Web = Web,
        Choices = Choices,
        Ignored = Ignored,
        References = References,
    };
}
