using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Routes;

/// <summary>One run of a deploy on a member.</summary>
/// <param name="State">waiting, running, deployed, planned, held, failed, cancelled, replaced or skipped.</param>
/// <param name="Subject">The first line of the commit's message.</param>
/// <param name="Version">The version that it has added.</param>
/// <param name="Gains">The settings for which it is held, with their values.</param>
sealed record BuildView(
    string App, int Number, string State, string Caller, string? Branch, string? Commit, string? Subject, string? Node,
    Instant Created, Instant? Ended, int? Version, string? Error, IReadOnlyDictionary<string, string>? Gains)
{
    /// <summary>In the list of all apps: true if its app has never been deployed.</summary>
    public bool? IsDraft { get; init; }

    /// <summary>The name of the commit's author.</summary>
    public string? Author { get; init; }

    /// <summary>True if it only shows what a deploy would do.</summary>
    public bool? IsPlan { get; init; }

    /// <summary>In the list of one app: false if its source is no longer kept.</summary>
    public bool? CanRepeat { get; init; }

    public static BuildView Of(BuildRow build) => new(
        build.App, build.Number, build.IsSkipped == true ? "skipped" : build.State.ToString().ToLowerInvariant(),
        build.Caller, build.Branch, build.Commit, build.Subject, build.Attempt?.Node,
        Instant.FromUnixMilliseconds(build.Created),
        build.Ended is { } ended ? Instant.FromUnixMilliseconds(ended) : null, build.Version, build.Error, build.Gains)
    { Author = build.Author, IsPlan = build.IsDryRun ? true : null };

    public string Summary() => string.Join("\n  ",
        (Gains?.Select(static one => one.Value == "" ? one.Key : $"{one.Key}: {one.Value}") ?? [])
            .Prepend($"build {Number} of {App}: {State}{(Error is null ? "" : $"; {Error}")}")
            .Select(GitNames.Printable));
}

/// <summary>The names that have builds, variables or settings, but no deployed app.</summary>
/// <param name="Names">The first 100, sorted.</param>
/// <param name="KeptData">The first 100 names under which a removed app has left a database or a volume.</param>
sealed record DraftsView(IReadOnlyList<string> Names, IReadOnlyList<string> KeptData);

/// <summary>A part of a build's log.</summary>
/// <param name="Next">Absent after the last part of a finished build.</param>
sealed record BuildLogView(BuildView Build, string Text, int? Next);

/// <summary>The settings of an app's builds.</summary>
/// <param name="Variables">Only their names.</param>
/// <param name="Logins">Only their registries.</param>
/// <param name="Problem">Of the last listing of the repository.</param>
/// <param name="Branches">The names of the previews, by Git branch.</param>
sealed record SourceView(
    string? PushUrl, IReadOnlyList<string> Flags, string? Path, IReadOnlyList<string> Variables,
    IReadOnlyList<string> Logins, string? Compose, string? Branch, string? Repository, string? HookUrl,
    string? HookSecret, string? Problem, PreviewSettings? Previews, IReadOnlyDictionary<string, string> Branches,
    string? PreviewOf)
{
    /// <summary>False if the name has no builds, variables or settings.</summary>
    public bool IsStored { get; init; }
}

/// <summary>Secrets to add or replace.</summary>
sealed record SecretsRequest(Dictionary<string, string> Values);

/// <summary>A page that any visitor may get, also of a private app.</summary>
sealed record AppPageRequest(string Html);

/// <summary>An app's password, which is not shown again. Any user name goes with it.</summary>
sealed record PasswordView(string Password);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(ItemList<BuildView>))]
[JsonSerializable(typeof(BuildLogView))]
[JsonSerializable(typeof(DraftsView))]
[JsonSerializable(typeof(SourceView))]
[JsonSerializable(typeof(SourceChange))]
[JsonSerializable(typeof(AccessChange))]
[JsonSerializable(typeof(SecretsRequest))]
[JsonSerializable(typeof(AppPageRequest))]
[JsonSerializable(typeof(PasswordView))]
sealed partial class BuildViewJson : JsonSerializerContext;
