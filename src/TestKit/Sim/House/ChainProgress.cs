using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;

namespace QuilActors.TestKit.Sim.House;

/// <summary>The head and the final frame that each node last announced. It only listens, because a question to a node
/// would be an event and change the run.</summary>
sealed class ChainProgress
{
    readonly Dictionary<SimNode, ulong> _heads = [];
    readonly Dictionary<SimNode, (int Starts, ulong Number)> _finals = [];
    readonly World _world;

    public ChainProgress(World world)
    {
        _world = world;
        world.On<ChainRecovered>((node, recovered) => _heads[node] = recovered.Head.Number);
        world.On<HeadChanged>((node, changed) => _heads[node] = changed.Head.Number);
        world.On<FinalityState>((node, state) =>
        {
            // A slow actor may handle an older announcement last. Only a new process may know less than before.
            var known = _finals.GetValueOrDefault(node);
            if (known.Starts != node.Starts || known.Number < state.Final.Number)
                _finals[node] = (node.Starts, state.Final.Number);
        });
    }

    public (ulong Head, ulong Final) Of(SimNode node) => _world.Options.Observes
        ? (_heads.GetValueOrDefault(node), _finals.GetValueOrDefault(node).Number)
        : throw new InvalidOperationException(
            "this world does not observe its nodes; turn on WorldOptions.BuiltIn or WorldOptions.TraceHash");
}
