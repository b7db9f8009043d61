namespace QuilActors.Protocols.Services.Apps;

/// <summary>The flags with which a Compose project was deployed, and which its next deploy keeps. Paths are relative to
/// the project's folder.</summary>
sealed record ComposeChoices
{
    /// <summary>In <see cref="Referenced"/>: an <c>env_file</c> takes every variable of the app's list.</summary>
    public const string AllVariables = "*";

    const int ReferencedMax = 200, NameCharsMax = 64;

    /// <summary>The value of <c>--web</c>.</summary>
    public string? Web { get; init; }

    /// <summary>Whether neither that flag nor app.conf has named the web service.</summary>
    public bool IsWebGuessed { get; init; }

    public IReadOnlyList<string> Files { get => field ?? []; init; }

    public IReadOnlyList<string> EnvFiles { get => field ?? []; init; }

    public IReadOnlyList<string> Profiles { get => field ?? []; init; }

    public bool SkipsBuild { get; init; }

    /// <summary>The names of the variables that came from the user's shell.</summary>
    public IReadOnlyList<string> ShellVariables { get => field ?? []; init; }

    /// <summary>The names of the variables that its files refer to; null if they are unknown, or too many.</summary>
    public IReadOnlyList<string>? Referenced { get; init; }

    /// <summary>Those of <see cref="Referenced"/> that had a value; null if that is unknown.</summary>
    public IReadOnlyList<string>? Valued { get; init; }

    /// <summary>Whether a deploy token chose them. They must then be repeated, since they would otherwise decide what
    /// an administrator's next deploy reads and publishes.</summary>
    public bool IsFromToken { get; init; }

    public static IReadOnlyList<string>? Recordable(IReadOnlyCollection<string> names)
        => names.Count <= ReferencedMax
            && names.All(static one => one.Length <= NameCharsMax && !one.Any(char.IsControl)) ? [.. names] : null;

    public bool IsWellFormed() => Files.Concat(EnvFiles).Concat(Profiles).Concat(ShellVariables).Append(Web ?? "")
        .Concat(Referenced ?? []).Concat(Valued ?? [])
        .All(static text => text is not null && !text.Any(char.IsControl));

    /// <summary>What is stored if a deploy token sends these.</summary>
    public ComposeChoices SentByToken(ComposeChoices? live) => this with
    {
        IsFromToken = live is not { IsFromToken: false } || (Web, SkipsBuild) != (live.Web, live.SkipsBuild)
            || !Files.SequenceEqual(live.Files) || !EnvFiles.SequenceEqual(live.EnvFiles)
            || !Profiles.SequenceEqual(live.Profiles),
    };
}
