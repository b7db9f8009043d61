using QuilActors.Cli.Node;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Holder;

/// <summary><c>quil holder</c>: commands for the machine of a standalone holder.</summary>
static class HolderCommand
{
    public static Command Build(CliContext context) => Verb.Group(
        "holder", "Store pieces for an account without being able to read them",
        new HolderInitCommand(context).Build(),
        Show(context, "status", "Show a running holder's pieces, space, offer and deals", HolderReport.Print),
        HolderWords.BuildPhrase(context),
        Leave(context),
        AcceptDisk(context),
        Order(context, "prune", HolderRoutes.Prune,
            "Move unlisted pieces, and deals that the market does not know, to the trash"),
        Verb.Group("trash", "Restore or delete dropped pieces",
            Order(context, "restore", HolderRoutes.RestoreTrash,
                "Keep the pieces in the trash until they are listed again or pruned"),
            Order(context, "empty", HolderRoutes.EmptyTrash, "Delete the pieces in the trash for good")),
        Show(context, "address", "Print a running holder's address, for `quil storage add`", static (print, view)
            => print.Line(view, HolderProcessJson.Default.HolderProcessView,
                static one => string.Concat(one.Addresses.Take(1)))));

    static Command AcceptDisk(CliContext context)
    {
        var config = new ConfigOptions();
        return Verb.Plain("accept-disk", "Use the present data folder in place of a lost disk", (parsed, _) =>
        {
            if (parsed.GetValue(context.Options.Endpoint) is { Length: > 0 } || !(config.HasFiles(parsed)
                || (parsed.GetValue(context.Options.Node) is not null && context.SettingsFile(parsed) is not null)))
            {
                throw new CliException(ExitCode.Usage, "Usage", "this command needs the holder's settings file",
                    "run it on the holder's machine, with --config FILE or the --node NAME of a folder in the home");
            }
            var store = StoreMarkFiles.Of(SettingsLoader.Read(config.LoadTree(context, parsed)));
            store.Accept();
            context.Say(parsed, $"the holder's store is {store.Folder}; the account rebuilds the pieces that it lacks");
            return Task.FromResult(ExitCode.Ok);
        }, config.All);
    }

    static Command Order(CliContext context, string name, AdminRoute<HolderProcessView> route, string description)
    {
        var account = new Option<string?>("--account")
        { Description = "only the account whose key begins with these digits", HelpName = "key" };
        return Call(context, name, description, async (parsed, admin, cancel) =>
        {
            var view = await admin.CallAsync(route.With(HolderRoutes.Account, parsed.GetValue(account)), cancel);
            HolderReport.Print(context.Printer(parsed), view);
        }, account);
    }

    static Command Leave(CliContext context)
    {
        var stay = new Option<bool>("--cancel") { Description = "stay, and make the offer again" };
        return Call(context, "leave", "Give notice to a market's accounts, and get the bond back afterwards",
            async (parsed, admin, cancel) =>
            {
                var isStaying = parsed.GetValue(stay);
                await admin.CallAsync(isStaying ? HolderRoutes.Stay : HolderRoutes.Leave, cancel);
                context.Say(parsed, isStaying ? "the holder stays on the market; see `quil holder status`"
                    : "the holder takes no new pieces; keep it running until `quil holder status` says it has left");
            }, stay);
    }

    static Command Show(CliContext context, string name, string description, Action<Printer, HolderProcessView> show)
        => Call(context, name, description, async (parsed, admin, cancel) => show(context.Printer(parsed),
            await admin.CallAsync(HolderRoutes.GetStatus, cancel)));

    public static Command Call(
        CliContext context, string name, string description,
        Func<ParseResult, AdminClient, CancellationToken, Task> run, params Symbol[] parameters)
        => Verb.Plain(name, description, async (parsed, cancel) =>
        {
            using var admin = Connect(context, parsed);
            try
            {
                await run(parsed, admin, cancel);
                return ExitCode.Ok;
            }
            catch (CliException e) when (e.Code == "NoNode" || e.ExitCode == ExitCode.NotFound)
            {
                throw new CliException(e.ExitCode, e.Code, e.Code == "NoNode" ? e.Message : "that node is a member",
                    "start a holder with `quil run --config FILE` or choose one with --node NAME; at a member, use "
                    + "`quil storage status`");
            }
        }, parameters);

    /// <summary>The chosen node, or else the first running one in the home that has no member's name.</summary>
    public static AdminClient Connect(CliContext context, ParseResult parsed)
    {
        var home = context.HomeOf(parsed);
        if (context.IsRemote(parsed)
            || parsed.GetValue(context.Options.Node) is not null || File.Exists(SocketIn(home)))
            return context.Admin(parsed);
        var sockets = (Directory.Exists(home) ? Directory.GetDirectories(home) : [])
            .Except(HomeKeys.Widest(home).Nodes.Select(static node => node.Folder)).Order(StringComparer.Ordinal)
            .Select(SocketIn);
        return AdminClient.ForSocket(sockets.FirstOrDefault(File.Exists, SocketIn(Path.Combine(home, "h1"))),
            TimeSpan.FromSeconds(parsed.GetValue(context.Options.Timeout)));
    }

    static string SocketIn(string folder) => Path.Combine(folder, "quil.sock");
}
