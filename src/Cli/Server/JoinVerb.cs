using System.Net;
using QuilActors.Cli.Doctor;
using QuilActors.Cli.Shard;
using QuilActors.Host.Joining;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;

namespace QuilActors.Cli.Server;

/// <summary><c>quil server join</c>: makes this machine a further server of a network.</summary>
sealed class JoinVerb(CliContext context, ParseResult parsed, ServerSetup setup)
{
    const string Active = nameof(MemberState.Active);

    /// <summary>For so long after a step, the health may still describe the one before.</summary>
    const ulong StaleHealthFrames = 10;

    public static Command Build(CliContext context)
    {
        var setup = new ServerSetup(context);
        var text = new Argument<string>("token")
        { Description = "from `quil server invite`; - reads it from standard input" };
        return Verb.Plain("join", "Make this machine a further server of a network", async (parsed, cancel) =>
        {
            var line = parsed.GetValue(text) is not "-" and { } given ? given
                : await context.ReadInputAsync(JoinRequest.BytesMax, cancel);
            if (JoinToken.Parse(line, Invitee.Host) is not null)
            {
                throw new CliException(ExitCode.Usage, "BadToken", "this token invites a host, not a server",
                    "use it with `quil host join`, or get one for a server with `quil server invite`");
            }
            var token = JoinToken.Parse(line)
                ?? throw new CliException(ExitCode.Usage, "BadToken", "the token is incomplete or mistyped",
                    "copy the whole line that `quil server invite` prints");
            try
            {
                await new JoinVerb(context, parsed, setup).RunAsync(token, cancel);
                return ExitCode.Ok;
            }
            catch (Refusal refusal)
            {
                throw CliException.From(refusal);
            }
        }, [text, .. setup.Options]);
    }

    /// <summary>What a joining node waits for; null once it counts for the majority.</summary>
    static string? ProgressOf(NodeStatus status, MembersView members)
    {
        var issues = (status.Health?.Issues ?? []).ToLookup(static issue => issue.Check);
        var isCounted = status.Redundancy?.Members == members.Items.Count(static one => one.State == Active);
        if (members is { State: Active, WaitsFor: null })
            return isCounted && !issues.Contains(HealthModel.Learner) ? null : "finishing ...";
        if (status.Peers == status.SilentPeers)
            return "connecting to the members ...";
        if (status.FramesBehind > 0 && status.Phase == NodePhase.Syncing)
            return $"fetching the chain: {status.FramesBehind} frames left ...";
        if (members.Items.Any(one => one.PeerId == status.PeerId && members.Frame < one.Since + StaleHealthFrames))
            return MemberVerbs.Step(members);
        var detail = issues[members.Copies ? HealthModel.Shards : HealthModel.Finality]
            .Concat(issues[HealthModel.Disk]).Concat(issues[HealthModel.Clock]).Concat(issues[HealthModel.Component]);
        return string.Join("\n  ", detail.Select(static issue => issue.Message).Prepend(MemberVerbs.Step(members)));
    }

    async Task RunAsync(JoinToken token, CancellationToken cancel)
    {
        setup.RequireMachine(parsed);
        var addresses = setup.AddressesOf(parsed) is [_, ..] named ? named : MachineProbe.Addresses();
        var home = new JoiningHome(ServerHome.Folder, token);
        await RequireStoppedAsync(home, cancel);
        await setup.PrepareAsync(parsed, ServerSettings.Read(ServerHome.Folder),
            home.HasClaimed ? [] : await CheckAsync(home, cancel),
            [$"join the network {token.Network.ToShortString()}, copy its data, and run its apps"], cancel);
        foreach (var warning in home.HasClaimed ? [] : await home.ClaimAsync(addresses.Select(PeerAddressOf), cancel))
            context.Complain($"warning: {warning}");
        var (name, settings) = (home.Node!.Name, ServerSettings.Read(ServerHome.Folder)!);
        using var admin = await setup.StartAsync(parsed, name, settings, cancel);
        await FollowAsync(admin, cancel);
        var status = await admin.CallAsync(NodeRoutes.GetStatus, cancel);
        context.Printer(parsed).One(
            status, AdminJson.Default.NodeStatus, ("joined as", name), ("servers", status.Redundancy!.Text));
        context.Say(parsed,
            $"Add this server's address to the DNS records of {settings.Domain} and *.{settings.Domain}, "
            + "unless `quil dns status` shows a hook.");
    }

    static Multiaddr PeerAddressOf(IPAddress address) => Multiaddr.Tcp(address, (ushort)ServerHome.First.P2pPort);

    /// <summary>A token is presented with the node's key, which two processes must not use at once.</summary>
    static async Task RequireStoppedAsync(JoiningHome home, CancellationToken cancel)
    {
        if (home is not { HasClaimed: false, Node: { } node } || !await new NodeService(node).IsRunningAsync(cancel))
            return;
        throw new CliException(ExitCode.Conflict, "Running", $"this machine already runs {node.Name} of that network",
            $"run this on the new server; if {node.Name} itself needs the new token, stop it first with "
            + $"`systemctl stop quil@{node.Name}`");
    }

    async Task<Finding[]> CheckAsync(JoiningHome home, CancellationToken cancel)
    {
        context.Say(parsed, "checking the token with the network ...");
        var before = DateTimeOffset.UtcNow;
        var (theirs, profile) = await home.CheckAsync(cancel);
        var clock = Preflight.Clock("the network", before, theirs, DateTimeOffset.UtcNow);
        return [clock, .. SpeedCheck.ToRun(profile, DelaySpeed.MeasureCarefully)];
    }

    Task FollowAsync(AdminClient admin, CancellationToken cancel)
        => MembershipWait.FollowAsync(context, parsed, failuresMax: 60, async () =>
        {
            var members = await admin.CallAsync(MemberRoutes.List, cancel);
            if (members.State == nameof(MemberState.Kicked))
            {
                throw new CliException(ExitCode.Denied, Refusal.Denied, "this server was removed from the network",
                    $"stop its node, move the contents of {ServerHome.Folder} away, and join with a new token");
            }
            if (members.Aim != nameof(DesiredMembership.Member))
                members = await admin.CallAsync(MemberRoutes.Join, cancel);
            return ProgressOf(await admin.CallAsync(NodeRoutes.GetStatus, cancel), members);
        }, cancel);
}
