namespace QuilActors.Protocols.Services.Apps;

/// <summary>A change of the settings of an app's builds. An absent field stays, and an empty text removes it.</summary>
sealed record SourceChange
{
    /// <summary>Options of <c>quil app deploy</c>, such as <c>--volume=/data</c>. Those that a build does not keep,
    /// such as <c>--public</c>, apply to the first build of a new repository or a new app.</summary>
    public IReadOnlyList<string>? Flags { get; init; }

    /// <summary>The folder or Compose file within the source.</summary>
    public string? Path { get; init; }

    /// <summary>They are added to the variables of builds. A null value removes one.</summary>
    public IReadOnlyDictionary<string, string?>? Variables { get; init; }

    /// <summary>The same for <c>USER:PASSWORD</c>, by registry.</summary>
    public IReadOnlyDictionary<string, string?>? Logins { get; init; }

    /// <summary>The Git branch of the app itself.</summary>
    public string? Branch { get; init; }

    /// <summary>The URL of a Git repository, which is then built at once. The same URL only renews the token.
    /// </summary>
    public string? Repository { get; init; }

    /// <summary>With a repository: its password, or <c>USER:PASSWORD</c>.</summary>
    public string? Token { get; init; }

    /// <summary>Follows the repository again after a restore.</summary>
    public bool Resumes { get; init; }

    /// <summary>Switches previews on, and replaces their settings.</summary>
    public PreviewSettings? Previews { get; init; }

    /// <summary>Switches previews off, and removes them with their data.</summary>
    public bool EndsPreviews { get; init; }
}
