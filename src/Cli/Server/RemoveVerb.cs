namespace QuilActors.Cli.Server;

/// <summary><c>quil server remove</c>: lets a network continue without servers that are lost for good.</summary>
static class RemoveVerb
{
    public static Command Build(CliContext context)
    {
        var servers = new Argument<string[]>("servers")
        { Description = "names, addresses or keys from `quil shard members`", Arity = ArgumentArity.OneOrMore };
        var yes = new Option<bool>("--yes") { Description = "confirm that the servers are lost for good" };
        var force = new Option<bool>("--force")
        { Description = "let the survivor of two continue although it may lack acknowledged writes" };
        const string What = "Permanently remove a lost server, and revoke its key";
        return Verb.Ask(context, "remove", What, async (parsed, admin, print, cancel) =>
        {
            string[] lost = [.. parsed.GetValue(servers)!.Select(static name => name.Trim().ToLowerInvariant())];
            var names = string.Join(", ", lost);
            if (!parsed.GetValue(yes))
                await ConfirmAsync(context, names, cancel);
            var (request, removal) = (new RemovalRequest(lost, parsed.GetValue(force)), new RemovalView(0));
            await MembershipWait.FollowAsync(context, parsed, failuresMax: 3, async () =>
            {
                removal = await admin.CallAsync(JoinRoutes.Remove, request, cancel);
                return removal.WaitsFor is { } step ? $"{step} ..." : null;
            }, cancel);
            var status = await admin.CallAsync(NodeRoutes.GetStatus, cancel);
            print.One(removal, JoinViewJson.Default.RemovalView, ("removed", names),
                ("servers", status.Redundancy?.Text ?? $"{removal.Members}"));
            context.Say(parsed, "Take its address out of DNS unless a hook does, "
                + "and add a server with `quil server invite`.\n"
                + "If someone else may have its disk, run `quil account rotate --compromised` first.");
        }, servers, yes, force);
    }

    static async Task ConfirmAsync(CliContext context, string names, CancellationToken cancel)
    {
        if (!context.IsInteractive)
        {
            throw new CliException(ExitCode.Usage, "Usage", "a removal cannot be undone, so it needs your agreement",
                $"if {names} is lost for good, and not just cut off, add --yes");
        }
        if (!await context.AgreesAsync($"This is permanent. Is {names} lost for good, and not just cut off?", cancel))
            throw new CliException(ExitCode.Failed, "Declined", "nothing was changed");
    }
}
