namespace QuilActors.Cli.Apps;

/// <summary>Something that a project's files say about how it runs. Its app.conf overrules each.</summary>
/// <param name="Origin">The file that says it.</param>
abstract record Statement(string Origin)
{
    /// <summary>What applies only together with it.</summary>
    public IReadOnlyList<Statement> Dependents { get; init; } = [];

    /// <param name="Path">As the app sees it.</param>
    public sealed record Volume(string Origin, string Path) : Statement(Origin);

    public sealed record Database(string Origin) : Statement(Origin);

    /// <summary>A SQLite file that lies among the code, whose folder no volume may hide.</summary>
    /// <param name="Path">Relative to /app.</param>
    public sealed record LinkedFile(string Origin, string Path) : Statement(Origin);

    public sealed record AddOn(string Origin, string Name) : Statement(Origin);

    public sealed record Release(string Origin, string Command) : Statement(Origin);

    public sealed record Worker(string Origin, string Type, string Command) : Statement(Origin);

    public sealed record Variable(string Origin, string Name, string Value) : Statement(Origin);

    /// <summary>A variable that needs a random value.</summary>
    public sealed record Secret(string Origin, string Name) : Statement(Origin);

    /// <param name="Text">What is not used, and how to get it.</param>
    public sealed record Unused(string Origin, string Text) : Statement(Origin);
}
