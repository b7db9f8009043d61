using QuilActors.Host.Setup;

namespace QuilActors.Cli.Remote;

/// <summary>Keeps the commands that cannot follow a context or an endpoint from acting on this machine.</summary>
static class LocalCommands
{
    /// <exception cref="CliException">The command would not do what its options suggest.</exception>
    public static void Check(CliContext context, ParseResult parsed)
    {
        var name = UsageErrors.NameOf(parsed);
        var words = name.Split(' ')[1..];
        // Another action means --help. New words come from no network.
        if (parsed.Action != parsed.CommandResult.Command.Action
            || (words is ["account", "phrase"] && parsed.GetValue<bool>("--new")))
            return;
        if (!context.IsOnLinux)
            ExplainLinux(context, name, words);
        var target = parsed.GetValue(context.Options.Endpoint) ?? parsed.GetValue(context.Options.Node)
            ?? parsed.GetValue(context.Options.Context);
        if (words is ["wallet", _] && target is [_, ..] and not ContextFile.Local)
        {
            throw new CliException(ExitCode.Usage, "Usage", $"`{name}` needs no node, so it cannot be sent to one",
                "leave out --endpoint, --node and --context; --name chooses a wallet");
        }
        var isSetup = words is ["up" or "init"] or ["holder", "init"] or ["server", "init" or "join"];
        var reason = isSetup ? "sets up nodes on this machine" : ReasonOf(words);
        if (parsed.GetValue(context.Options.Endpoint) is [_, ..] && !HandlesEndpoint(words)
            && (words is ["run"] or ["app", "dev"] ? "runs a node on this machine" : reason) is { } local)
        {
            throw new CliException(ExitCode.Usage, "Usage", $"`{name}` {local}, so it cannot use an endpoint",
                "run it on the node's machine, without --endpoint");
        }
        if (words is ["stop"] && parsed.GetValue(context.Options.Node) is { } node
            && (node != "n1" || DevnetFile.Read(context.HomeOf(parsed)) is { NodeCount: > 1 }))
        {
            throw new CliException(ExitCode.Usage, "Usage", $"`{name}` stops all nodes, so it cannot use --node",
                $"leave it out, or end only {node} with `quil lab kill {node}`");
        }
        if (reason is null || context.RemoteOf(parsed) is not { } remote)
            return;
        if (!isSetup || parsed.GetValue(context.Options.Context) is not null)
        {
            throw new CliException(ExitCode.Usage, "NotLocal",
                $"`{name}` {reason}, so it cannot use the context '{remote.Name}'",
                $"run it on a member's machine; for this machine, add --context {ContextFile.Local}");
        }
        context.Say(parsed, $"other commands go to {remote.Url} until you run `quil context use {ContextFile.Local}`");
    }

    static void ExplainLinux(CliContext context, string name, string[] words)
    {
        if (words is ["server", "init" or "join"])
        {
            throw new CliException(ExitCode.Conflict, "NeedsLinux", $"`{name}` needs Linux",
                "run it on the server, and then use `quil login` on this computer");
        }
        if (words is ["up" or "run"] or ["app", "dev"])
        {
            context.Complain("warning: a node needs Linux for stacks and process apps, and is untested on this system; "
                + $"run `{name}` in WSL or a virtual machine, or use a server with `quil login`");
        }
    }

    /// <summary>These use an endpoint, or refuse it with an error code of their own.</summary>
    static bool HandlesEndpoint(string[] words)
        => words is ["shard", "recover"] or ["account", "phrase"] or ["holder", "accept-disk"];

    static string? ReasonOf(string[] words) => words switch
    {
        ["stop"] or ["lab", _] => "controls the processes of `quil up`",
        ["env"] or ["account" or "holder", "phrase"] => "prints a key that the admin API never sends",
        ["encryption", _] => "works on a node's files",
        ["doctor"] => "examines a node's machine and files",
        ["backup", "create" or "restore"] or ["account", "restore"] or ["shard", "replace" or "recover"]
            or ["node", "config", "show"] or ["holder", "accept-disk"] => "needs a node's files",
        _ => null,
    };
}
