using System.CommandLine;
using System.CommandLine.Completions;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>Generates docs/reference/commands.md from the command tree.</summary>
static class CliPage
{
    static readonly Dictionary<int, string> ExitCodes = new()
    {
        [ExitCode.Ok] = "Success.",
        [ExitCode.Failed] = "A failure that has no code of its own.",
        [ExitCode.Usage] = "Invalid command line, input or settings.",
        [ExitCode.NotFound] = "The file, object or other resource does not exist.",
        [ExitCode.Denied] = "Access was denied.",
        [ExitCode.Conflict] = "A conflict with the current state, or a failed precondition.",
        [ExitCode.Unavailable] = "The node is unreachable, there is no quorum, or the disk is full.",
        [ExitCode.Timeout] = "The request timed out.",
        [ExitCode.Integrity] = "Data is damaged, or a verification failed.",
        [ExitCode.Interrupted] = "The command was interrupted.",
    };

    /// <summary>Options whose default depends on the machine, with the text that stands for it.</summary>
    static readonly Dictionary<string, string> VaryingDefaults
        = new() { ["quil sim campaign --jobs"] = "the number of processors" };

    public static string Generate(Command root)
    {
        var page = new MarkdownPage("Command line", "the command tree");
        page.Add("""
            In a checkout, run `./quil`; once it is installed, `quil`. Every command has `--help`. Data goes to standard
            output; messages and errors go to standard error.
            `@FILE` stands for the arguments in that file, except where it could be an argument or a value.
            After `--`, nothing is an option.
            """);
        var commands = root.Subcommands.OrderBy(command => command.Name, StringComparer.Ordinal).ToArray();
        page.Table(["Command", "Description"],
            commands.Select(command => new[] { $"[`{command.Name}`](#quil-{command.Name})", Describe(command) }));
        page.Add("## Global options");
        page.Table(["Option", "Default", "Description"],
            root.Options.Where(option => option.Recursive).Select(option => Row("quil", option)));
        page.Add("## Exit codes");
        page.Table(["Code", "Meaning"], typeof(ExitCode).GetFields().Select(code => (int)code.GetValue(null)!)
            .Order().Select(code => new[] { $"{code}", ExitCodes[code] }));
        foreach (var command in commands)
            Add(page, "##", $"quil {command.Name}", command);
        return page.ToString();
    }

    static void Add(MarkdownPage page, string heading, string path, Command command)
    {
        var options = command.Options.Where(option => !option.Hidden).Select(option => Row(path, option));
        page.Add($"{heading} {path}");
        page.Add(MarkdownPage.Escape(Describe(command)).TrimEnd('.') + ".");
        if (command.Aliases.Count > 0)
            page.Add($"Also called {Code(command.Aliases.Order(StringComparer.Ordinal))}.");
        var arguments = command.Arguments.Where(argument => !argument.Hidden).ToList();
        if (arguments.Count > 0)
            page.Add($"    {path} {string.Join(' ', arguments.Select(Usage))}");
        page.Table(["Parameter", "Default", "Description"], [.. arguments.Select(Row), .. options]);
        foreach (var child in command.Subcommands)
            Add(page, "###", $"{path} {child.Name}", child);
    }

    static string Usage(Argument argument)
    {
        var text = $"<{argument.Name}>{(argument.Arity.MaximumNumberOfValues > 1 ? "..." : "")}";
        return argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[{text}]" : text;
    }

    static string[] Row(Argument argument) =>
    [
        $"`<{argument.Name}>`", Default(argument.HasDefaultValue ? argument.GetDefaultValue() : null),
        Describe(argument),
    ];

    static string[] Row(string path, Option option)
    {
        var choices = string.Join('|', option.GetCompletions(CompletionContext.Empty).Select(item => item.Label));
        var value = option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0 ? ""
            : $" <{option.HelpName ?? (choices.Length == 0 ? "value" : Spell(option.ValueType, choices))}>";
        var needsHint = option.Arity.MaximumNumberOfValues > 1 && !Describe(option).Contains("repeatable");
        var aliases = option.Aliases.Where(alias => alias.StartsWith('-')).Order(StringComparer.Ordinal);
        return
        [
            Code([.. aliases, option.Name + value]),
            option.Required ? "required" : VaryingDefaults.GetValueOrDefault($"{path} {option.Name}")
                ?? Default(option.HasDefaultValue ? option.GetDefaultValue() : null),
            Describe(option) + (needsHint ? "; repeatable" : ""),
        ];
    }

    static string Default(object? value) => value switch
    {
        null or false or "" => "",
        IEnumerable<string> items => Code(items),
        Array { Length: 0 } => "",
        int.MaxValue or long.MaxValue => "no limit",
        TimeSpan time => $"`{time.TotalSeconds}s`",
        _ => $"`{Spell(value.GetType(), $"{value}")}`",
    };

    static string Spell(Type type, string value)
        => (Nullable.GetUnderlyingType(type) ?? type).IsEnum ? value.ToLowerInvariant() : value;

    static string Code(IEnumerable<string> words) => string.Join(", ", words.Select(word => $"`{word}`"));

    static string Describe(Symbol symbol) => symbol.Description ?? "";
}
