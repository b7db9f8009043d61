using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Finds the migrations in a start command, also in the project's scripts that it runs.</summary>
sealed partial class StartScripts(SourceFolder source)
{
    readonly PackageJson _package = new(source);

    [GeneratedRegex(@"(?<![a-z])migrat|\bdb[: ](prepare|push|upgrade)\b|\balembic upgrade\b")]
    private static partial Regex Migration();

    [GeneratedRegex(@"seed|reset|makemigrations|\bdev\b|^(echo|#)")]
    private static partial Regex NotForRelease();

    [GeneratedRegex(@"\b(dev|nodemon|runserver|watch|reload)\b")]
    private static partial Regex Development();

    [GeneratedRegex(@"[\w:./-]+")]
    private static partial Regex Word();

    [GeneratedRegex(@"&&|;|\r?\n(?![ \t])")]
    private static partial Regex Separator();

    /// <summary>A command's words as one line, without a shell around it.</summary>
    public static string LineOf(IEnumerable<string> words)
        => words.ToList() is [_, "-c", var line] ? line : string.Join(' ', words);

    public static bool IsForDevelopment(string command) => Development().IsMatch(command);

    /// <summary>Whether it only migrates, and so may run at each deploy.</summary>
    public static bool IsMigration(string command) => StepsOf(command).All(IsRepeatable);

    public bool Migrates(string command) => Migration().IsMatch(string.Join('\n', [command, .. FilesOf(command),
        .. WordsOf(command).SelectMany(word => new[] { _package.Script(word), _package.Script($"pre{word}") })]));

    /// <summary>Those steps of a command and its shell scripts that migrate without a condition.</summary>
    public List<string> MigrationsIn(string command) =>
    [
        .. FilesOf(command).Append(command).SelectMany(StepsOf)
            .Where(static step => IsRepeatable(step) && step.IndexOfAny(['\n', '$', '|', '"']) < 0).Distinct(),
    ];

    static string[] StepsOf(string text) => Array.ConvertAll(Separator().Split(text), static step => step.Trim());

    static bool IsRepeatable(string step) => Migration().IsMatch(step) && !NotForRelease().IsMatch(step);

    static IEnumerable<string> WordsOf(string command) => Word().Matches(command).Select(static word => word.Value);

    /// <summary>An image often has its script in another folder than the project.</summary>
    IEnumerable<string> FilesOf(string command) => WordsOf(command).Select(static word => word.Split('/')[^1])
        .Where(static name => name.EndsWith(".sh", StringComparison.Ordinal)
            || name.EndsWith("entrypoint", StringComparison.Ordinal))
        .SelectMany(name => source.Find(name, depth: 2).Take(1)).Select(source.Read);
}
