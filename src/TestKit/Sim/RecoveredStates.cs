using System.Buffers;
using QuilActors.Actors.Inspection;
using QuilActors.Storage.Plugins;

namespace QuilActors.TestKit.Sim;

/// <summary>Checks that an actor's state derives only from its events: after recovery it must equal the previous
/// incarnation's state at the same sequence number.</summary>
sealed class RecoveredStates(World world, SimNode node)
{
    readonly Dictionary<string, EventSourcedActor> _newest = new(StringComparer.Ordinal);
    readonly ArrayBufferWriter<byte> _state = new();

    /// <summary>Ids of the actors that were compared.</summary>
    public SortedSet<string> Compared { get; } = new(StringComparer.Ordinal);

    public void OnRecovered(EventSourcedActor actor)
    {
        if (actor is not IStateHash recovered)
            return;
        var id = actor.PersistenceId;
        if (_newest.GetValueOrDefault(id) is IStateHash before
            && _newest[id].LastSequenceNr == actor.LastSequenceNr)
        {
            Compared.Add(id);
            if (HashOf(before) != HashOf(recovered))
                world.Break("state-is-from-events",
                    $"{node.Name}: the state of {id} after event {actor.LastSequenceNr} differs after recovery");
        }
        _newest[id] = actor;
    }

    /// <summary>Called when the disk is wiped, because sequence numbers restart.</summary>
    public void Forget() => _newest.Clear();

    ulong HashOf(IStateHash actor)
    {
        _state.ResetWrittenCount();
        actor.WriteState(_state);
        return Trace.Fnv(_state.WrittenSpan);
    }
}
