using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Membership churn, the <c>members</c> workload: nodes repeatedly join, pause and leave. The last node starts
/// as a non-member.</summary>
sealed class MembershipChurn
{
    static readonly TimeSpan AskMax = TimeSpan.FromSeconds(5);

    readonly World _world;
    int _changes;

    internal MembershipChurn(World world) => _world = world;

    /// <summary>Makes random membership requests until the given time, when all nodes ask to be members.</summary>
    internal void Add(WorkloadSettings settings, TimeSpan until)
    {
        Arm(settings, until, _world.Stream("workload:members"));
        _world.At(until, () =>
        {
            for (var node = 0; node < _world.Nodes.Count; node++)
                Want(node, DesiredMembership.Member);
        });
    }

    /// <summary>Whether membership changed during the run and all nodes now see everyone as active.</summary>
    internal bool AllAreBack() => _world.Await(AllAreBackAsync, TimeSpan.FromMinutes(1));

    void Arm(WorkloadSettings settings, TimeSpan until, SimRandom random) => _world.After(
        random.Exp(TimeSpan.Zero, TimeSpan.FromSeconds(1 / settings.PerSecond)), () =>
        {
            if (_world.Now >= until)
                return;
            Want(random.Below(_world.Nodes.Count), (DesiredMembership)random.Below(3));
            Arm(settings, until, random);
        });

    void Want(int node, DesiredMembership aim)
    {
        // A node that is down is skipped; it gets the final request later.
        if (_world.Nodes[node] is not { IsUp: true, View: HouseView view })
            return;
        view.Actors.Consensus.Tell(new SetDesiredMembership(aim), ActorRefs.NoSender);
    }

    async Task<bool> AllAreBackAsync()
    {
        // Repeat the request, because some nodes may have been down for it.
        var said = await Task.WhenAll(_world.Core.Where(node => node.IsUp).Select(node
            => ((HouseView)node.View!)
                .Actors.Consensus.Ask<MembershipStatus>(new SetDesiredMembership(DesiredMembership.Member), AskMax)));
        _changes = Math.Max(_changes, said.Max(one => one.Members.Count(member => member.Since > 0)));
        return _changes > 0 && said.All(one => one.Members.Count(
            member => member.Member.State == MemberState.Active) == _world.Nodes.Count(one => !one.IsHolder));
    }
}
