using QuilActors.Protocols.Frames;

namespace QuilActors.Cli.Server;

/// <summary><c>quil server ls</c>, <c>drain</c> and <c>resume</c>.</summary>
static class MaintenanceVerbs
{
    const string Unknown = "-";

    public static Command List(CliContext context) => Verb.Ask(context, "ls",
        "List the servers with their versions, load, disks and round trips", async (parsed, admin, print, cancel) =>
    {
        var servers = (await admin.CallAsync(ServerRoutes.List, cancel)).Items;
        print.List(servers, ServerJson.Default.ServerView,
            new("NAME", static one => one.Name), new("STATE", StateOf),
            new("ADDRESS", static one => one.Host ?? Unknown),
            new("VERSION", static one => one.Version ?? Unknown),
            new("APPS", static one => one.Apps is { } apps ? $"{apps}" : Unknown, Right: true),
            new("LOAD", static one => MachineColumns.Load(one.Usage)),
            new("FREE RAM", static one => MachineColumns.FreeMemory(one.Usage)),
            new("FREE DISK", static one => MachineColumns.FreeDisk(one.Usage)),
            new("ROUND TRIP", static one => MachineColumns.RoundTrip(one.RoundTripMilliseconds)),
            new("KEY", static one => $"{one.PublicKey}", WideOnly: true));
        foreach (var server in servers.Where(static one => one.Usage?.Fault is not null))
            context.Say(parsed, $"{server.Name}: {server.Usage!.Fault}");
    });

    public static Command Drain(CliContext context)
    {
        var (name, discard) = (NameArgument(), new DiscardOption());
        const string What = "Move a server's apps to the others, so that it can be stopped";
        return Verb.Ask(context, "drain", What, async (parsed, admin, print, cancel) =>
        {
            var server = parsed.GetValue(name) ?? await OwnNameAsync(context, parsed, admin, cancel);
            await DrainSteps.OfServer(context, parsed, admin, server)
                .DrainAsync(print, parsed.GetValue(discard), cancel);
        }, name, discard);
    }

    public static Command Resume(CliContext context)
    {
        var (name, stays) = (NameArgument(), DrainSteps.StaysOption());
        const string What = "Let a server run apps again, and move its share of them to it";
        return Verb.Ask(context, "resume", What, async (parsed, admin, print, cancel) =>
        {
            var server = parsed.GetValue(name) ?? await OwnNameAsync(context, parsed, admin, cancel);
            await DrainSteps.OfServer(context, parsed, admin, server)
                .ResumeAsync(print, parsed.GetValue(stays), cancel);
        }, name, stays);
    }

    static Argument<string?> NameArgument()
        => new("server") { Description = "a name from `quil server ls` (default: this one)", Arity = new(0, 1) };

    /// <summary>A network's domain leads to any of its servers.</summary>
    static async Task<string> OwnNameAsync(
        CliContext context, ParseResult parsed, AdminClient admin, CancellationToken cancel) => context.IsRemote(parsed)
        ? throw new CliException(ExitCode.Usage, "Usage", "name the server", "`quil server ls` lists them")
        : (await admin.CallAsync(NodeRoutes.GetStatus, cancel)).Name;

    static string StateOf(ServerView server)
    {
        var state = server switch
        {
            { IsReachable: false } => "down",
            { Usage: null } => "up",
            { Usage.Fault: null } => "ready",
            _ => "not ready",
        };
        if (server.Membership != nameof(MemberState.Active))
            state += $", {server.Membership.ToLowerInvariant()}";
        return MachineColumns.WithDrain(state, server.IsDrained, server.Apps);
    }
}
