using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Reads the <c>type: command</c> lines of a Procfile.</summary>
static partial class Procfile
{
    public const string FileName = "Procfile", Example = "web: node server.js";

    [GeneratedRegex(@"^(?<type>[A-Za-z0-9_-]+)\s*:\s*(?<command>\S.*)$")]
    private static partial Regex Line();

    /// <returns>No commands if there is no Procfile.</returns>
    /// <exception cref="CliException">A line is invalid.</exception>
    public static AppProcess Read(SourceFolder source)
    {
        // Some editors add the extension without showing it.
        var file = source.Find(FileName).Concat(source.Find($"{FileName}.txt")).FirstOrDefault(FileName);
        var commands = new Dictionary<string, string>();
        var lines = source.Read(file).ReplaceLineEndings("\n").Split('\n', StringSplitOptions.TrimEntries);
        foreach (var (index, line) in lines.Index().Where(static line => line.Item is not ("" or ['#', ..])))
        {
            var match = Line().Match(line);
            var type = match.Groups["type"].Value.ToLowerInvariant();
            if (!match.Success)
                throw Invalid(index, $"{AppPaths.Quote(line)} is not a process type and a command");
            if (!commands.TryAdd(type, match.Groups["command"].Value))
                throw Invalid(index, $"there is a {type} line already");
        }
        commands.Remove(AppProcess.WebType, out var web);
        commands.Remove(AppProcess.ReleaseType, out var release);
        return new() { Web = web, Release = release, Workers = commands };

        CliException Invalid(int index, string problem) => new(ExitCode.Usage, "Settings",
            $"{source.PathOf(file)}:{index + 1}: {problem}", $"write one line for each type, as in `{Example}`");
    }
}
