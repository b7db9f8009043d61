namespace QuilActors.Cli.Remote;

/// <summary>Keeps the commands that cannot follow a remote context from acting on this machine by surprise.</summary>
static class LocalCommands
{
    /// <exception cref="CliException">The command would not do what the context suggests.</exception>
    public static void Check(CliContext context, ParseResult parsed)
    {
        var name = UsageErrors.NameOf(parsed);
        var words = name.Split(' ')[1..];
        var isSetup = words is ["up" or "init"] or ["holder", "init"];
        var reason = isSetup ? "sets up nodes on this machine" : ReasonOf(words);
        // Another action means --help.
        if (reason is null || parsed.Action != parsed.CommandResult.Command.Action
            || context.RemoteOf(parsed) is not { } remote)
            return;
        if (!isSetup || parsed.GetValue(context.Options.Context) is not null)
        {
            throw new CliException(ExitCode.Usage, "NotLocal",
                $"`{name}` {reason}, so it cannot use the context '{remote.Name}'",
                $"run it on a member's machine; for this machine, add --context {ContextFile.Local}");
        }
        context.Say(parsed, $"other commands go to {remote.Url} until you run `quil context use {ContextFile.Local}`");
    }

    static string? ReasonOf(string[] words) => words switch
    {
        ["stop"] or ["lab", _] => "controls the processes of `quil up`",
        ["env"] or ["account", "phrase"] => "prints a key that the admin API never sends",
        ["encryption", _] => "works on a node's files",
        ["doctor"] => "examines a node's machine and files",
        ["backup", "create" or "restore"] or ["account", "restore"] or ["shard", "replace" or "recover"]
            or ["node", "config", "show"] or ["holder", "accept-disk"] => "needs a node's files",
        _ => null,
    };
}
