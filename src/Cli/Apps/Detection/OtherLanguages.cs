using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Recognizes the languages for which there are no build steps.</summary>
static partial class OtherLanguages
{
    static readonly (string File, string Title)[] All =
    [
        ("build.sbt", "Scala"), ("project.clj", "Clojure"), ("deps.edn", "Clojure"), ("Cargo.toml", "Rust"),
        ("mix.exs", "Elixir"), ("gleam.toml", "Gleam"), ("Package.swift", "Swift"), ("stack.yaml", "Haskell"),
        ("deno.json", "Deno"), ("deno.jsonc", "Deno"), ("pubspec.yaml", "Dart"), ("shard.yml", "Crystal"),
    ];

    [GeneratedRegex(@"(?<=^|\s|\./)(target|build|_build|\.build)(?=/)")]
    private static partial Regex OutputFolder();

    /// <summary>Whether a command names a folder such as <c>target</c>.</summary>
    public static bool NamesOutput(string command) => OutputFolder().IsMatch(command);

    /// <summary>Whether a command starts the output of such a build, which the folder lacks.</summary>
    public static bool NeedsBuild(SourceFolder source, string command) => !source.Has(NodeToolchain.Manifest)
        && OutputFolder().Matches(command).Any(folder => !Directory.Exists(source.PathOf(folder.Value)));

    /// <returns>Such as <c>Rust (Cargo.toml)</c>; null for none.</returns>
    public static string? In(SourceFolder source)
        => Array.Find(All, one => source.Has(one.File)) is ({ } file, var title) ? $"{title} ({file})" : null;
}
