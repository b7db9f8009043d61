using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>Waits until the shards and the services table allow one <see cref="MembershipStep"/>. Part of the
/// <see cref="MembersActor"/>, which makes a new one for each step.</summary>
sealed class MembershipBarrier(ChainSettings settings, MembershipStep step)
{
    readonly object _ticket = new();
    IReadOnlyList<Bytes32> _holders = [];
    bool _isTableReady = settings.ServicesPath is null;
    bool _isReadingTable;

    /// <summary>What the step waits for, for the operator; null once it may be taken.</summary>
    public string? Obstacle => step.Next.Count == 0 ? "this is the last member: it stays until another node has joined"
        : _holders.Count == 0 ? "catching up with the other members"
        : !step.IsHeldBy(_holders) ? "waiting until a majority of the members has all data: "
            + $"{step.Next.Count(_holders.Contains)} of {step.Next.Count} have it"
        : !_isTableReady ? "waiting for the replicas of the services table"
        : null;

    /// <summary>Called at each new frame.</summary>
    public void Poll(IActorContext context)
    {
        if (!step.IsHeldBy(_holders))
            context.ActorSelection(settings.ShardsPath).Tell(new CheckReplication(_ticket), context.Self);
        else if (!_isTableReady && !_isReadingTable)
        {
            _isReadingTable = true;
            // Asking a selection would count real time, also in a simulation.
            var services = ((ExtendedActorSystem)context.System).Provider.RootGuardian.GetChild(
                settings.ServicesPath!.Split('/', StringSplitOptions.RemoveEmptyEntries));
            Background.Pipe(() => new TableClient(services).ReadAsync(), context.Self,
                failure: _ => new TableChecked(_ticket, false),
                success: seen
                    => new TableChecked(_ticket, seen.View is { } view
                        ? step.IsAllowedBy(view.Voters)
                        : seen.Fault is null));
        }
    }

    public void On(ReplicationProgress progress)
    {
        if (progress.Ticket == _ticket)
            _holders = progress.Holders;
    }

    public void On(TableChecked result)
    {
        if (result.Ticket == _ticket)
            (_isReadingTable, _isTableReady) = (false, result.IsReady);
    }

    public sealed record TableChecked(object Ticket, bool IsReady) : IDeadLetterSuppression;
}
