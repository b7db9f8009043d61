using QuilActors.Cli.Server;

namespace QuilActors.Cli.Hosts;

/// <summary><c>quil host</c>: adds and maintains the machines that run apps without the network's keys.</summary>
static class HostCommand
{
    const string Unknown = "-";

    public static Command Build(CliContext context) => Verb.Group("host",
        "Run apps on machines that have none of the network's keys",
        HostInviteVerb.Build(context), HostJoinVerb.Build(context), List(context), Drain(context), Resume(context),
        Remove(context));

    static Command List(CliContext context) => Verb.Ask(context, "ls",
        "List the hosts with their pools, load, disks and round trips", async (parsed, admin, print, cancel) =>
    {
        var hosts = (await admin.CallAsync(HostRoutes.List, cancel)).Items;
        print.List(hosts, HostViewJson.Default.HostView,
            new("NAME", static one => one.Name), new("POOL", static one => one.Pool), new("STATE", StateOf),
            new("ADDRESS", static one => one.Address ?? Unknown),
            new("VERSION", static one => one.Version ?? Unknown),
            new("APPS", static one => $"{one.Apps}", Right: true),
            new("LOAD", static one => MachineColumns.Load(one.Usage)),
            new("FREE RAM", static one => MachineColumns.FreeMemory(one.Usage)),
            new("FREE DISK", static one => MachineColumns.FreeDisk(one.Usage)),
            new("ROUND TRIP", static one => MachineColumns.RoundTrip(one.RoundTripMilliseconds)),
            new("KEY", static one => $"{one.PublicKey}", WideOnly: true));
        foreach (var note in NotesOn(hosts))
            context.Say(parsed, note);
    });

    static IEnumerable<string> NotesOn(IReadOnlyList<HostView> hosts)
    {
        if (hosts.Count == 0)
            yield return "there are no hosts; add one with `quil host invite --pool web`";
        foreach (var host in hosts.Where(static one => one.Usage?.Fault is not null))
            yield return $"{host.Name}: {host.Usage!.Fault}";
        var far = hosts.Where(static one => one.RoundTripMilliseconds > HostView.FarMilliseconds).ToList();
        if (far.Count > 0)
        {
            yield return $"the round trip to {string.Join(", ", far.Select(static one => one.Name))} takes over "
                + $"{HostView.FarMilliseconds} ms, and each request to an app with a database or volume needs two";
        }
    }

    static string StateOf(HostView host) => MachineColumns.WithDrain(host switch
    {
        { IsConnected: false, IsLost: true } => "down",
        { IsConnected: false } => "not connected",
        { Usage.Fault: not null } => "not ready",
        _ => "ready",
    }, host.IsDrained, host.Apps);

    static Command Drain(CliContext context)
    {
        var (name, discard) = (NameArgument(), new DiscardOption());
        const string What = "Move a host's apps to the others of its pool, so that it can be stopped";
        return Verb.Ask(context, "drain", What, (parsed, admin, print, cancel)
            => DrainSteps.OfHost(context, parsed, admin, parsed.GetValue(name)!)
                .DrainAsync(print, parsed.GetValue(discard), cancel), name, discard);
    }

    static Command Resume(CliContext context)
    {
        var (name, stays) = (NameArgument(), DrainSteps.StaysOption());
        const string What = "Let a host run apps again, and move its share of them to it";
        return Verb.Ask(context, "resume", What, (parsed, admin, print, cancel)
            => DrainSteps.OfHost(context, parsed, admin, parsed.GetValue(name)!)
                .ResumeAsync(print, parsed.GetValue(stays), cancel), name, stays);
    }

    static Command Remove(CliContext context)
    {
        var name = NameArgument();
        const string What = "Permanently remove a host, and end all its rights at once";
        return Verb.Ask(context, "rm", What, async (parsed, admin, print, cancel) =>
        {
            var route = HostRoutes.Remove.With(HostRoutes.Host, parsed.GetValue(name)!);
            var removed = await admin.CallAsync(route, cancel);
            print.One(removed, HostViewJson.Default.HostRemovalView, ("removed", removed.Name), ("pool", removed.Pool));
            if (removed.Apps.Count > 0)
            {
                context.Say(parsed, $"It may have kept the secrets and data of {string.Join(", ", removed.Apps)}.\n"
                    + "If someone else has the machine or its disk, change those secrets.");
            }
        }, name);
    }

    static Argument<string> NameArgument() => new("host") { Description = "a name from `quil host ls`" };
}
