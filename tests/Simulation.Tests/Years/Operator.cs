using System.Text.RegularExpressions;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Simulation.Tests.Mishaps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Simulation.Tests.Years;

/// <summary>Someone who reads <c>quil status</c> on each server, and does only what it says.</summary>
sealed partial class Operator(Role role)
{
    /// <summary>Longer than a status takes to be renewed.</summary>
    const int PauseSeconds = 3;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(15);

    readonly SimRandom _random = role.World.Stream("operator");

    [GeneratedRegex("`quil server remove ([^`]+)`")]
    static partial Regex Removal { get; }

    [GeneratedRegex("bring back ([^;]+)")]
    static partial Regex Return { get; }

    /// <summary>Returns when all servers run, and none has a fault or a warning.</summary>
    public async Task FollowAdviceAsync()
    {
        for (var end = role.World.Now + Patience; role.World.Now < end;)
        {
            await role.Cluster.SleepAsync(PauseSeconds);
            var running = role.Servers.Running;
            if (running.Length == role.Members && running.All(IsWell))
                return;
            await ActAsync(_random.Pick(running));
        }
        throw new MishapFailure("the advice of the health has not made the servers well");
    }

    NodeStatus? StatusOf(SimNode node) => role.Servers.At(node).View.Feed!.Status;

    bool IsWell(SimNode node) => StatusOf(node) is { Health.Issues: [], Redundancy.Text: "3; 1 may fail" };

    async Task ActAsync(SimNode node)
    {
        var status = StatusOf(node);
        var advice = string.Join("; ", status?.Health?.Issues.Select(static one => $"{one.Message}; {one.Fix}") ?? []);
        foreach (var absent in Named(Return.Match(advice)).Where(static one => !one.IsUp && !one.IsRemoved))
        {
            role.Cluster.Note($"{absent} is brought back");
            absent.Start();
        }
        if (Named(Removal.Match(advice)) is [_, ..] lost && lost.All(static one => one.IsRemoved))
        {
            role.Cluster.Note($"{node}: quil server remove {string.Join<SimNode>(' ', lost)}");
            await role.Servers.RemoveAsync(node, [.. lost.Select(NameOf)]);
        }
        else if (role.Cluster.Nodes.Count < role.Members
            && status?.Redundancy?.Text.Contains("add a third", StringComparison.Ordinal) == true)
            await role.Servers.JoinAsync(node);
        else if (advice.Contains("`quil shard join`", StringComparison.Ordinal))
            await role.Cluster.AskAsync(
                node, static actors => actors.Consensus, new SetDesiredMembership(DesiredMembership.Member));
        else if (advice.Contains("`quil backup now`", StringComparison.Ordinal))
            await role.Cluster.AskAsync(node, static actors => actors.Storage, new MakeBackup());
        else if (advice.Contains("`quil storage prune`", StringComparison.Ordinal))
            await role.Cluster.AskAsync(node, static actors => actors.Storage, new DropUnknownPieces());
        else if (advice.Contains("`quil host ", StringComparison.Ordinal))
            await TendHostsAsync(advice);
    }

    /// <summary>Replaces a destroyed host. After a restore, the machines that are left join again.</summary>
    async Task TendHostsAsync(string advice)
    {
        var hosts = role.Hosts!;
        if (hosts.All.Find(one => one.Node.IsRemoved
            && advice.Contains($"`quil host rm {one}`", StringComparison.Ordinal)) is { } lost)
        {
            role.Cluster.Note($"quil host rm {lost}, and quil host invite");
            await hosts.RemoveAsync(lost);
            await hosts.AddAsync(1);
        }
        else if (advice.Contains("has no host for", StringComparison.Ordinal)
            && hosts.All.TrueForAll(static one => one.Runtime?.Status.Problem is not null))
        {
            role.Cluster.Note("quil host invite");
            await hosts.JoinAsync(hosts.All);
        }
    }

    SimNode[] Named(Match advice)
        => [.. role.World.Nodes.Where(node => advice.Groups[1].Value.Contains(NameOf(node), StringComparison.Ordinal))];

    /// <summary>The health of a simulated node has addresses in place of names.</summary>
    string NameOf(SimNode node) => role.Network.IdentityOf(node).Address.ToShortString();
}
