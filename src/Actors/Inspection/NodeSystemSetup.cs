using Akka.Actor.Setup;

namespace QuilActors.Actors.Inspection;

/// <summary>The injected dependencies of a node's actor system, other than its stores.</summary>
sealed class NodeSystemSetup : Setup
{
    /// <summary>Randomness for choices and jitter; null uses the operating system's.</summary>
    public IRandomSource? Random { get; init; }

    /// <summary>Fault injection; null disables it.</summary>
    public IFaultPoints? Faults { get; init; }

    /// <summary>An optional observer of every message.</summary>
    public IMessageObserver? Observer { get; init; }

    /// <summary>Whether one message in 64 of each actor is timed.</summary>
    public bool MeasuresTimes { get; init; } = true;
}
