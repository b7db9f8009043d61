using System.CommandLine.Parsing;

namespace QuilActors.Cli.Shell;

/// <summary>Describes the usage errors of a command line, one sentence each.</summary>
static class UsageErrors
{
    public static IReadOnlyList<string> Of(ParseResult parsed)
    {
        // The parser would accept a mistyped option as an argument. After a lone --, that is intended.
        var mistyped = parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash).FirstOrDefault(token =>
            token.Type == TokenType.Argument && token.Value.StartsWith("--", StringComparison.Ordinal));
        if (mistyped is not null)
            return [$"there is no option {mistyped.Value}{Suggest(NearestNames.Option(parsed, mistyped.Value))}"];
        var group = parsed.CommandResult.Command;
        if (parsed.Errors.Count == 0 || group.Subcommands.Count == 0
            || (group.Action is not null && parsed.UnmatchedTokens.Count == 0))
            return [.. parsed.Errors.Select(Sentence)];
        if (group is RootCommand && parsed.UnmatchedTokens is [var script, ..]
            && NearestNames.LauncherCommands.Contains(script))
            return [$"'{script}' needs the source code: run `./quil {script}` in a checkout"];
        return [VerbFault(parsed, group)];
    }

    static string VerbFault(ParseResult parsed, Command group)
    {
        var verbs = string.Join(", ", group.Subcommands.Select(verb => verb.Name));
        if (parsed.UnmatchedTokens is not [var unknown, ..])
            return group is RootCommand ? "a command is missing, such as up or app" : $"a verb is missing: {verbs}";
        var suggestion = Suggest(NearestNames.Verb(group, unknown) is { } near ? $"{NameOf(parsed)} {near}" : null);
        return group is RootCommand ? $"there is no command '{unknown}'{suggestion}"
            : $"there is no verb '{unknown}', only {verbs}{suggestion}";
    }

    static string Suggest(string? words) => words is null ? "" : $"; did you mean `{words}`?";

    /// <summary>Rewrites a parser error as one line, replacing .NET type names with a description.</summary>
    static string Sentence(ParseError error)
    {
        var (name, type) = error.SymbolResult switch
        {
            OptionResult { Option: var option } => (option.Name, option.ValueType),
            ArgumentResult { Argument: var argument } => ($"<{argument.Name}>", argument.ValueType),
            _ => ("", typeof(void)),
        };
        return error.Message.Contains("'System.", StringComparison.Ordinal)
            ? $"{name} takes {Expected(type)}, not '{string.Join(' ', error.SymbolResult!.Tokens)}'"
            : error.Message.ReplaceLineEndings(" ").Replace("\t", "", StringComparison.Ordinal).TrimEnd();
    }

    static string Expected(Type type)
    {
        var one = Nullable.GetUnderlyingType(type) ?? type.GetElementType() ?? type;
        return Type.GetTypeCode(one) switch
        {
            TypeCode.Int32 => $"a whole number up to {int.MaxValue}, such as 3",
            TypeCode.Int64 => "a whole number, such as 3",
            TypeCode.UInt32 => $"a whole number from 0 to {uint.MaxValue}, such as 3",
            TypeCode.UInt64 => "a whole number from 0 upwards, such as 3",
            TypeCode.Double => "a number, such as 2.5",
            _ when one == typeof(TimeSpan) => "a time in hours, minutes and seconds, such as 0:01:30",
            _ => $"a value of {one.Name}",
        };
    }

    /// <summary>The command as it is typed, without arguments and options.</summary>
    public static string NameOf(ParseResult parsed)
    {
        var names = new Stack<string>();
        for (var command = parsed.CommandResult; command is not null; command = command.Parent as CommandResult)
            names.Push(command.Command is RootCommand ? "quil" : command.Command.Name);
        return string.Join(' ', names);
    }
}
