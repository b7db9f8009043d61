using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Which of a project's files are not uploaded.</summary>
/// <param name="file">Has the lines.</param>
sealed class IgnoreRules(IEnumerable<string> lines, string file = IgnoreRules.FileName)
{
    public const string FileName = ".quilignore";

    /// <summary>What stays on the developer's machine, unless a later pattern says otherwise.</summary>
    public static readonly string[] Private = [".git", ".env*", ".quil/"];

    readonly PathPatterns _patterns = Parse(lines, file);

    public static IgnoreRules In(SourceFolder folder, string file) => new(folder.Read(file).Split('\r', '\n'), file);

    /// <inheritdoc cref="PathPatterns.Decide"/>
    public bool? Decide(string path, bool isFolder) => _patterns.Decide(path, isFolder);

    /// <inheritdoc cref="PathPatterns.Omits"/>
    public bool Omits(string path, bool isFolder) => _patterns.Omits(path, isFolder);

    /// <inheritdoc cref="PathPatterns.Covers"/>
    public bool Covers(string path, bool isFolder) => _patterns.Covers(path, isFolder);

    static PathPatterns Parse(IEnumerable<string> lines, string file)
    {
        try
        {
            return new(lines);
        }
        catch (FormatException invalid)
        {
            throw new CliException(ExitCode.Usage, "Settings",
                $"'{invalid.Message}' in {file} is not a valid pattern", @"write a literal bracket as \[");
        }
    }
}
