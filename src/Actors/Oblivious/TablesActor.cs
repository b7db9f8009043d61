using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Files.Oblivious;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Oblivious;

/// <summary>/user/lookups/tables: runs an <see cref="ObliviousServer"/>, building tables between queries.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class TablesActor : ReceiveActor
{
    bool _isWorkDue;

    TablesActor(AtomRecords records, Entropy entropy)
    {
        var server = new ObliviousServer(records, new ObliviousLimits(), entropy);
        Receive<FindAtoms>(find => Answer(records.Find(find.Address)));
        Receive<ObliviousRequest>(request =>
        {
            Answer(new ObliviousReply(server.Answer(request.Bytes, Clock.Steady(Context.System))));
            if (!_isWorkDue)
                Self.Tell(new WorkDue());
            _isWorkDue = true;
        });
        Receive<WorkDue>(due =>
        {
            _isWorkDue = server.Work(Clock.Steady(Context.System));
            if (_isWorkDue)
                Self.Tell(due);
        });
        Receive<ShardChanged>(changed =>
        {
            records.Take(changed.Shard, changed.Atoms);
            server.OnChanged(changed.Keys);
        });
    }

    public static Props Props(AtomRecords records, Entropy entropy)
        => NodeProps.Of(() => new TablesActor(records, entropy)).WithDispatcher(NodeSystem.PinnedDispatcher);

    void Answer(object answer)
    {
        Sender.Tell(answer);
        Context.Parent.Tell(new Answered());
    }

    public sealed record Answered : IDeadLetterSuppression;

    /// <summary>The keys are null where too many have changed to name them.</summary>
    public sealed record ShardChanged(uint Shard, AtomMap Atoms, IReadOnlyCollection<ulong>? Keys)
        : IDeadLetterSuppression;

    sealed record WorkDue : IDeadLetterSuppression;
}
