namespace QuilActors.Cli.Apps;

/// <summary>What the command line says about a Compose project. Paths are as they were typed.</summary>
sealed record ComposeFlags
{
    /// <summary>Merged in order, over the file that is deployed.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

    /// <summary>They replace .env.</summary>
    public IReadOnlyList<string> EnvFiles { get; init; } = [];

    public IReadOnlyList<string> Profiles { get; init; } = [];

    /// <summary>Files and folders outside the project that may be uploaded.</summary>
    public IReadOnlyList<string> AllowedPaths { get; init; } = [];

    public string? Web { get; init; }

    /// <summary>The files read so far, by path, if the project is read twice. A pipe has its content only once.
    /// </summary>
    public Dictionary<string, byte[]>? Contents { get; init; }

    public bool IsEmpty => this is { Files: [], EnvFiles: [], Profiles: [], AllowedPaths: [], Web: null };
}
