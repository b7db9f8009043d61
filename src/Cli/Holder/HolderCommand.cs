using QuilActors.Host.Setup;

namespace QuilActors.Cli.Holder;

/// <summary><c>quil holder</c>: commands for the machine of a standalone holder.</summary>
static class HolderCommand
{
    public static Command Build(CliContext context) => Verb.Group(
        "holder", "Store pieces for an account without being able to read them",
        new HolderInitCommand(context).Build(),
        Show(context, "status", "Show a running holder's account, pieces and space",
            static (print, view) => print.One(view, HolderProcessJson.Default.HolderProcessView, [.. Lines(view)])),
        Show(context, "address", "Print a running holder's address, for `quil storage add`", static (print, view)
            => print.Line(view, HolderProcessJson.Default.HolderProcessView,
                static one => string.Concat(one.Addresses.Take(1)))));

    static Command Show(CliContext context, string name, string description, Action<Printer, HolderProcessView> show)
        => Verb.Plain(name, description, async (parsed, cancel) =>
        {
            using var admin = Connect(context, parsed);
            try
            {
                show(context.Printer(parsed),
                    await admin.GetAsync("holder", HolderProcessJson.Default.HolderProcessView, cancel));
                return ExitCode.Ok;
            }
            catch (CliException e) when (e.Code == "NoNode" || e.ExitCode == ExitCode.NotFound)
            {
                throw new CliException(e.ExitCode, e.Code, e.Code == "NoNode" ? e.Message : "that node is a member",
                    "start a holder with `quil run --config FILE` or choose one with --node NAME; at a member, use "
                    + "`quil storage status`");
            }
        });

    /// <summary>The chosen node, or else the first running one in the home that has no member's name.</summary>
    static AdminClient Connect(CliContext context, ParseResult parsed)
    {
        var home = context.HomeOf(parsed);
        if (parsed.GetValue(context.Options.Endpoint) is { Length: > 0 }
            || parsed.GetValue(context.Options.Node) is not null || File.Exists(SocketIn(home)))
            return context.Admin(parsed);
        var sockets = (Directory.Exists(home) ? Directory.GetDirectories(home) : [])
            .Except(HomeKeys.Widest(home).Nodes.Select(static node => node.Folder)).Order(StringComparer.Ordinal)
            .Select(SocketIn);
        return AdminClient.ForSocket(sockets.FirstOrDefault(File.Exists, SocketIn(Path.Combine(home, "h1"))),
            TimeSpan.FromSeconds(parsed.GetValue(context.Options.Timeout)));
    }

    static string SocketIn(string folder) => Path.Combine(folder, "quil.sock");

    static IEnumerable<(string, string)> Lines(HolderProcessView view)
    {
        yield return ("holder", $"{view.Name}  {view.Key}");
        foreach (var address in view.Addresses)
            yield return ("address", address);
        yield return ("account", view.Account is { } account ? $"{account}, epoch {view.AccountEpoch}"
            : "none yet; run `quil storage add ADDRESS` at a member");
        yield return ("last request", view.LastRequest is { } last ? Units.Time(last) : "none since the start");
        yield return ("pieces", $"{view.Pieces}, {view.DamagedPieces} of them damaged; revision {view.Revision}");
        yield return ("space",
            $"{Units.Bytes(view.UsedBytes)} of {Units.Bytes(view.SizeBytes)} used, {Units.Bytes(view.FreeBytes)} free");
        if (view.Problem is { } problem)
            yield return ("problem", problem);
    }
}
