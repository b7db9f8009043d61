using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Simulation.Tests.Joining;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>The members of a role, which come and go by the commands of <c>quil server</c>.</summary>
sealed class Servers(Role role)
{
    /// <summary>A chain without a new frame for this long has stopped.</summary>
    static readonly TimeSpan Standstill = TimeSpan.FromSeconds(30);

    readonly Dictionary<SimNode, SimServer> _servers = [];

    public SimNode[] Running => [.. Cluster.Nodes.Where(static node => node is { IsUp: true, View: HouseView })];

    Cluster Cluster => role.Cluster;

    public SimServer At(SimNode node)
        => _servers.TryGetValue(node, out var server) ? server : _servers[node] = new() { Node = node };

    /// <summary>Makes this node the only member of the network's genesis.</summary>
    public void Found(SimNode node)
    {
        var founder = At(node);
        (founder.Key, founder.Genesis) = (role.Network.IdentityOf(node).PublicKey, role.Network.Genesis);
        founder.AddNames([new("n1", $"{founder.Key}", [])]);
    }

    /// <summary>Destroys all members, and continues with the one that a restore makes.</summary>
    public async Task RestoreAsync(Func<SimRestore, ReadOnlyMemory<byte>, Task> restore)
    {
        var hasOwner = Running.Any(node => At(node).View.Keys!.Current.Epoch > 0);
        foreach (var member in Cluster.Nodes)
            role.World.Remove(member);
        var machine = new SimRestore(role.World, role.Network);
        await restore(machine, hasOwner ? role.Owner.Phrase : role.Network.ClusterKey);
        await Cluster.SleepAsync(0);
        role.Network.Succeed(machine.Genesis!);
        Found(machine.Node);
        machine.StartMember();
        await role.Clients.InsistAsync("the restored network resumes", () => ResumeAsync(machine.Node));
    }

    /// <summary>What <c>quil backup resume</c> does.</summary>
    async Task ResumeAsync(SimNode node)
    {
        var listed = await Cluster.CallAsync(node, AppCalls.List());
        foreach (var (app, _) in AppCalls.Read<AppSummaryPage>(listed).Apps.Where(one => one.App.IsRestored == true))
            (await Cluster.CallAsync(node, AppCalls.SetDisabled(app.Name, isDisabled: false))).Open();
        if ((await AskBackupsAsync(new GetBackupStatus())).IsPaused == true)
            await AskBackupsAsync(new ScheduleBackups(new()));

        async Task<BackupStatusView> AskBackupsAsync(BackupRequest request)
            => Part.Expect<BackupStatusView>(await Cluster.AskAsync(node, static actors => actors.Storage, request));
    }

    public async Task JoinAsync(SimNode inviter)
    {
        var server = new SimServer();
        server.Node = role.World.AddNode(context => server.Boot(context, role.Network));
        _servers[server.Node] = server;
        Cluster.Note($"{server.Node} joins");
        await role.Clients.InsistAsync($"{inviter} admits {server.Node}", async () =>
        {
            var invitation = await RunAsync(inviter, static one => one.Invitations.InviteAsync(3_600, "test"));
            var token = JoinToken.Parse(invitation.Command!)!;
            var grant = await RunAsync(inviter, _ => server.PresentAsync(token.Bytes, token.Contacts));
            server.Install(grant, role.Network);
        });
        await role.Clients.InsistAsync($"{server.Node} becomes a member", async () =>
        {
            var standing = await AskAsync(server.Node, new SetDesiredMembership(DesiredMembership.Member));
            if (standing is not MembershipStatus { State: MemberState.Active, WaitsFor: null })
                throw Part.Failure(standing);
        });
    }

    public Task RemoveAsync(SimNode at, string[] names) => role.Clients.InsistAsync($"a removal at {at}", async () =>
    {
        if ((await RunAsync(at, server => server.Removals.StepAsync(names, force: false))).WaitsFor is { } step)
            throw Part.Failure(step);
    });

    public async Task<ulong> HeadAsync(SimNode node)
        => (await AskAsync(node, GetMembers.Instance) as MembershipStatus)?.Head ?? 0;

    /// <summary>Waits until no running member has the frames that follow the present head.</summary>
    /// <param name="mayStop">Whether the wait also ends if they make no more frames.</param>
    public async Task AgeAsync(bool mayStop = false)
    {
        var (head, movedAt) = (await HeadAsync(Running[0]), role.World.Now);
        var frame = head + 1;
        await role.Clients.InsistAsync($"frame {frame} is pruned", async () =>
        {
            if (await HeadAsync(Running[0]) is var newest && newest != head)
                (head, movedAt) = (newest, role.World.Now);
            if (mayStop && role.World.Now > movedAt + Standstill)
                return;
            foreach (var node in Running)
            {
                if (!((await AskAsync(node, new GetFrame(frame)) as ChainFrameMissing)?.KeptFrom > frame))
                    throw Part.Failure($"not by {node} at frame {head}");
            }
        });
    }

    Task<object?> AskAsync(SimNode node, object request)
        => Cluster.AskAsync(node, static actors => actors.Consensus, request);

    async Task<T> RunAsync<T>(SimNode node, Func<SimServer, Task<T>> command)
        => Part.Expect<T>(await Cluster.RunAsync(node, async _ =>
        {
            try
            {
                return await command(At(node));
            }
            catch (Refusal refusal)
            {
                return refusal.Message;
            }
        }));
}
