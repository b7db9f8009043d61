using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim;

/// <summary>A simulation's invariants ("always") and coverage conditions ("sometimes").</summary>
sealed class Checks(World world)
{
    readonly List<(string Name, Func<World, string?> Wrong)> _always = [];
    readonly List<(string Name, Func<World, bool>? Condition)> _sometimes = [];
    readonly SortedSet<string> _hits = new(StringComparer.Ordinal);
    bool _isLooking;

    public IReadOnlyCollection<string> Hits => _hits;

    public IEnumerable<string> SometimesNames => _sometimes.Select(s => s.Name);

    public void Always(string name, Func<World, string?> wrong) => _always.Add((name, wrong));

    public void Sometimes(string name, Func<World, bool>? condition) => _sometimes.Add((name, condition));

    public void Hit(string name) => _hits.Add(name);

    /// <summary>Evaluates all invariants and coverage conditions.</summary>
    public void Evaluate()
    {
        if (_isLooking)
            return;
        _isLooking = true;
        foreach (var node in world.Options.BuiltIn ? world.Nodes : [])
        {
            if (node is { IsUp: true, Process: { } process } && process.OldAsk(world.Options.AskMax) is { } ask)
                world.Break("every-ask-ends", $"{node.Name}: {ask}");
        }
        foreach (var (name, wrong) in _always)
        {
            if (wrong(world) is { } what)
                world.Break(name, what);
        }
        foreach (var (name, condition) in _sometimes)
        {
            if (condition is not null && !_hits.Contains(name) && condition(world))
                _hits.Add(name);
        }
        _isLooking = false;
    }

    /// <summary>The receiver may act on a promise at once, so its event must already be durable.</summary>
    public void OnPromise(SimNode node, IPromise promise)
    {
        if (!node.HasStored(promise.PersistenceId, promise.SequenceNr))
            world.Break("promise-after-commit",
                $"{node.Name}: {promise.GetType().Name} was sent before event {promise.SequenceNr} of "
                + $"{promise.PersistenceId} was stored");
    }

    /// <summary>Fails the run if the product logs a broken invariant.</summary>
    public void OnLog(SimNode node, LogEvent line)
    {
        if (world.Options.BuiltIn && line.Cause is InvariantBrokenException broken)
            world.Break("product-invariant", $"{node.Name} {line.LogSource}: {broken.Message}");
    }
}
