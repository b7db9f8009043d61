namespace QuilActors.Cli.Apps;

/// <summary>What a project's files say about it, if it names no command that serves it.</summary>
/// <param name="Title">Completes "detected", as in <c>a Vite site</c>.</param>
sealed record ProjectKind(string Title)
{
    /// <summary>Null for a site.</summary>
    public string? Web { get; init; }

    /// <summary>For a site: the page for paths that name no file.</summary>
    public string? Fallback { get; init; }

    /// <summary>For a site: a command that follows the installation of its packages.</summary>
    public string? Generator { get; init; }

    /// <summary>For a site that needs no build: its folder.</summary>
    public string? Folder { get; init; }

    /// <summary>For the build and the app.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>Why it cannot be deployed as it is.</summary>
    public (string Cause, string Remedy)? Problem { get; init; }
}
