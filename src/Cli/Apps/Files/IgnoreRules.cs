using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Which of a project's files are not uploaded.</summary>
sealed class IgnoreRules(IEnumerable<string> lines)
{
    public const string FileName = ".quilignore";

    /// <summary>What stays on the developer's machine, unless a later pattern says otherwise.</summary>
    public static readonly string[] Private = [".git", ".env*", ".quil/"];

    readonly PathPatterns _patterns = Parse(lines);

    /// <inheritdoc cref="PathPatterns.Omits"/>
    public bool Omits(string path, bool isFolder) => _patterns.Omits(path, isFolder);

    /// <inheritdoc cref="PathPatterns.Covers"/>
    public bool Covers(string path, bool isFolder) => _patterns.Covers(path, isFolder);

    static PathPatterns Parse(IEnumerable<string> lines)
    {
        try
        {
            return new(lines);
        }
        catch (FormatException invalid)
        {
            throw new CliException(ExitCode.Usage, "Settings",
                $"'{invalid.Message}' in {FileName} is not a valid pattern", @"write a literal bracket as \[");
        }
    }
}
