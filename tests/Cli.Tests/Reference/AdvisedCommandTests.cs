using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>Parses each command that a message, the dashboard or the manual advises. Advice may leave out arguments,
/// and have placeholders for values.</summary>
public sealed partial class AdvisedCommandTests
{
    static readonly string[] Generated = ["bin", "obj", "node_modules", "dist"];

    readonly RootCommand _root = CommandTree.Build(new CliContext(TextWriter.Null, TextWriter.Null, _ => null));

    /// <summary>Where a string literal or a command goes on in the next line.</summary>
    [GeneratedRegex("""["']\s*\+\s*\$?["']|\\\n|(?<=\S)\n\s*///?(?= )""")]
    static partial Regex Continuation { get; }

    [GeneratedRegex(@"(?:`|<c>|<code>)(?:sudo )?(?:\./)?quil ([^`]*?)(?:\\?`|</c)")]
    static partial Regex Quoted { get; }

    [GeneratedRegex(@"(?m)^ *(?:\$ )?(?:sudo )?(?:\./)?quil ([a-z-].*)")]
    static partial Regex ExampleLine { get; }

    [GeneratedRegex(@"\$?\{(?:[^{}]|\{[^{}]*\})*\}|\$\([^)]*\)|<[\w -]+>")]
    static partial Regex Interpolation { get; }

    [GeneratedRegex("""(?:'[^']*'?|"(?:\\.|[^"\\])*"?|[^\s'"])+""")]
    static partial Regex Word { get; }

    [GeneratedRegex(@"[A-Z$*|\[\]]|\.\.\.")]
    static partial Regex Placeholder { get; }

    [GeneratedRegex(@"^(?:[#|&<>]|2>|\\\|)")]
    static partial Regex ShellSyntax { get; }

    [Theory]
    [InlineData("src", "*.cs")]
    [InlineData("src/Host/ui", "*.ts")]
    [InlineData("hocon", "*.conf")]
    [InlineData("docs", "*.md")]
    [InlineData("samples", "*.md")]
    [InlineData("", "*.md")]
    public void Every_advised_command_parses(string folder, string pattern)
    {
        var advised = (from file in FilesIn(Checkout.PathOf(folder), pattern, isRecursive: folder != "")
                       from command in CommandsIn(File.ReadAllText(file), isPage: pattern == "*.md")
                       select (File: Path.GetFileName(file), Command: command, Fault: FaultOf(command))).ToList();

        Assert.NotEmpty(advised);
        Assert.True(advised.TrueForAll(static one => one.Fault is null),
            string.Join('\n', advised.Where(static one => one.Fault is not null)));
    }

    [Theory]
    [InlineData("run `quil app volume restore {app} --at TIME`", true)]
    [InlineData("`quil server` does that", true)]
    [InlineData("run `quil app volume rewind`", false)]
    [InlineData("run `quil app \"\n + $\"logs --no-such-option`", false)]
    [InlineData("    ./quil up --nodes many # a comment", false)]
    public void Wrong_advice_is_found(string text, bool parses)
        => Assert.Equal(parses, FaultOf(Assert.Single(CommandsIn(text, isPage: true))) is null);

    [Theory]
    [InlineData(false, "app db restore")]
    [InlineData(true, "app volume restore")]
    public void A_damaged_history_names_the_command_for_its_kind_of_data(bool isVolume, string command)
    {
        var damage = DatabaseException.Damaged("'the database.txt' is missing").FollowedBy(", if you have one")
            .About(isVolume ? ImageKind.Volume : ImageKind.Database);

        Assert.Equal([command], CommandsIn(damage.Message, isPage: false));
        Assert.Null(FaultOf(command));
        Assert.Contains("'the database.txt'", damage.Message, StringComparison.Ordinal);
    }

    static IEnumerable<string> FilesIn(string folder, string pattern, bool isRecursive)
        => Directory.GetFiles(folder, pattern).Concat(Directory.GetDirectories(folder)
            .Where(child => isRecursive && !Generated.Contains(Path.GetFileName(child)))
            .SelectMany(child => FilesIn(child, pattern, isRecursive)));

    static IEnumerable<string> CommandsIn(string text, bool isPage)
    {
        text = Continuation.Replace(text, "");
        return Quoted.Matches(text).Concat(ExampleLine.Matches(isPage ? text : ""))
            .Select(static match => Interpolation.Replace(match.Groups[1].Value, "VALUE"));
    }

    string? FaultOf(string command)
    {
        string[] words = [.. Word.Matches(command).Select(static word => word.Value)
            .TakeWhile(static word => !ShellSyntax.IsMatch(word)).Select(static word => word.Trim('\'', '"', '\\'))];
        if (words is [var first, ..] && NearestNames.LauncherCommands.Contains(first))
            return null;
        var parsed = _root.Parse(words);
        if (parsed.UnmatchedTokens is [var unknown, ..])
            return unknown == "help" || Placeholder.IsMatch(unknown) ? null : $"'{unknown}' is not understood";
        var mistyped = parsed.Tokens.TakeWhile(static token => token.Type != TokenType.DoubleDash)
            .FirstOrDefault(static token => token is { Type: TokenType.Argument, Value: ['-', '-', >= 'a', ..] });
        return mistyped is not null ? $"there is no option {mistyped.Value}"
            : parsed.Errors.FirstOrDefault(IsAboutLiteral)?.Message;
    }

    static bool IsAboutLiteral(ParseError error)
        => error.SymbolResult is { Tokens: [_, ..] tokens } and not CommandResult
            && !tokens.Any(static token => Placeholder.IsMatch(token.Value));
}
