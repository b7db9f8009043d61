using System.CommandLine.Parsing;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Shell;

/// <summary>The words of a message, which a user may type without quotes.</summary>
sealed class MessageArgument : Argument<string[]>
{
    public MessageArgument() : base("text")
        => (Description, Arity) = ("the message; - reads it from standard input", ArgumentArity.OneOrMore);
}

/// <summary>Parses command lines so that a user's text stays text.</summary>
static class CommandLine
{
    const int FilesMax = 64, FileCharsMax = 1 << 20;

    static readonly ParserConfiguration Literal = new() { ResponseFileTokenReplacer = null };

    public static ParseResult Parse(Command root, IReadOnlyList<string> words) => root.Parse(words, Literal);

    /// <summary>Replaces <c>@FILE</c> with the words in that file, except where it could be an argument or an option's
    /// value, which means itself.</summary>
    /// <exception cref="CliException">Such a file cannot be read.</exception>
    public static List<string> WithResponseFiles(Command root, IEnumerable<string> arguments)
    {
        var words = arguments.ToList();
        for (int at = 0, files = 0; at < words.Count && words[at] != "--";)
        {
            if (words[at] is not ['@', _, ..] || !NamesFile(at))
            {
                at++;
                continue;
            }
            var path = words[at][1..];
            words = ++files <= FilesMax ? [.. words[..at], .. WordsIn(path), .. words[(at + 1)..]]
                : throw Unreadable(path, $"a command line has at most {FilesMax} of them");
        }
        return words;

        bool NamesFile(int at)
            => Parse(root, words[..(at + 1)]).UnmatchedTokens.Count > Parse(root, words[..at]).UnmatchedTokens.Count;
    }

    /// <summary>Says so if the parser has taken a part of an argument for an option, as in <c>use -q please</c> or
    /// <c>-quickly</c>.</summary>
    public static string? LostText(ParseResult parsed, List<string> words)
    {
        foreach (var result in parsed.CommandResult.Children.OfType<ArgumentResult>())
        {
            string[] values = [.. result.Tokens.Select(static token => token.Value)];
            if (result.Argument is MessageArgument
                ? words.ToArray().AsSpan().IndexOf(values) < 0 : !values.All(words.Contains))
            {
                return $"a part of <{result.Argument.Name}> looks like an option; put your options first, and then -- "
                    + "before the text";
            }
        }
        return null;
    }

    static List<string> WordsIn(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var text = TextFile.ReadStart(file, FileCharsMax + 1);
            return text.Length > FileCharsMax ? throw Unreadable(path, "it is too large")
                : [.. text.Split(['\r', '\n'], StringSplitOptions.TrimEntries)
                    .Where(static line => line is [not '#', ..]).SelectMany(CommandLineParser.SplitCommandLine)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Unreadable(path, Directory.Exists(path) ? "it is a folder" : e.Message);
        }
    }

    static CliException Unreadable(string path, string cause)
        => new(ExitCode.Usage, "Usage", $"the file of arguments @{path} cannot be read: {cause}",
            "if it is a part of a text, put the whole text in quotes");
}
