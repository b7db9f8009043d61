using QuilActors.Hocon;

namespace QuilActors.Cli.Shell;

/// <summary>Finds the command or option that a user probably meant.</summary>
static class NearestNames
{
    /// <summary>The commands that a checkout's launcher adds.</summary>
    public static readonly string[] LauncherCommands = ["test", "bench"];

    /// <summary>Words of other tools, with ours.</summary>
    static readonly Dictionary<string, string> Synonyms = new(StringComparer.OrdinalIgnoreCase)
    {
        ["list"] = "ls",
        ["delete"] = "rm",
        ["remove"] = "rm",
        ["copy"] = "cp",
        ["start"] = "up",
        ["down"] = "stop",
        ["s3"] = "fs",
        ["sqs"] = "queue",
        ["iam"] = "access",
        ["mqtt"] = "ipc",
        ["sparql"] = "hg",
    };

    /// <summary>A verb of the group, or of a group within it. An exact name goes before a similar one.</summary>
    public static string? Verb(Command group, string typed)
    {
        var paths = group.Subcommands.ToDictionary(
            static verb => verb.Name, static verb => verb.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var script in group is RootCommand ? LauncherCommands : [])
            paths[script] = script;
        string[] own = [.. paths.Keys];
        foreach (var inner in group.Subcommands)
        {
            foreach (var verb in inner.Subcommands)
                paths.TryAdd(verb.Name, $"{inner.Name} {verb.Name}");
        }
        if (Synonyms.TryGetValue(typed, out var ours) && own.Contains(ours))
            return ours;
        var name = paths.ContainsKey(typed) ? typed
            : Spelling.Nearest(typed, own) ?? Spelling.Nearest(typed, paths.Keys);
        return name is null ? null : paths[name];
    }

    /// <summary>An option of the command, or a global one.</summary>
    public static string? Option(ParseResult parsed, string typed)
    {
        var name = typed.Split('=')[0];
        var options = parsed.CommandResult.Command.Options
            .Concat(parsed.RootCommandResult.Command.Options.Where(static option => option.Recursive));
        return Spelling.Nearest(name, options.Select(static option => option.Name).Where(known => known != name));
    }
}
