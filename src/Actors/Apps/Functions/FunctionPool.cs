using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>A started instance. It is either in the <see cref="FunctionPool"/> or used by one call.</summary>
/// <param name="first">The call for which it was started.</param>
/// <param name="actor">Its <see cref="FunctionInstance"/>, which ends the process when it stops.</param>
[Secret]
sealed class WarmInstance(FunctionCall first, IFunctionProcess process, IActorRef actor)
{
    public IFunctionProcess Process => process;

    public long MemoryBytes => first.App.Manifest.Limits.MemoryBytes;

    public long Invocations { get; set; }

    /// <summary>On the monotonic clock; null while it is in use.</summary>
    public TimeSpan? IdleSince { get; set; }

    public bool IsRetired { get; set; }

    public bool Serves(FunctionCall call) => call.Version == first.Version && call.App.Serial == first.App.Serial
        && call.App.Version == first.App.Version && call.App.Revision == first.App.Revision;

    public void Stop() => actor.Tell(new FunctionInstance.End(), ActorRefs.NoSender);
}

/// <summary>The idle instances of all functions on this node. Calls take the most recently used one, so that the rest
/// expire after a burst. The pool may hold half the calls and memory of the handlers' slots. Thread-safe.</summary>
[Secret]
sealed class FunctionPool(SlotLimits slots)
{
    readonly Lock _gate = new();
    readonly List<WarmInstance> _idle = [];

    bool IsOverfull => _idle.Count > Math.Max(slots.CallsPerApp, slots.Calls / 2)
        || (_idle.Count > 1 && _idle.Sum(static one => one.MemoryBytes) > slots.MemoryBytesPerApp);

    public WarmInstance? Take(FunctionCall call)
    {
        lock (_gate)
        {
            if (_idle.FindLast(one => one.Serves(call)) is not { } instance)
                return null;
            _idle.Remove(instance);
            instance.IdleSince = null;
            return instance;
        }
    }

    public void Return(WarmInstance instance, TimeSpan now)
    {
        lock (_gate)
        {
            (instance.IdleSince, instance.Invocations) = (now, instance.Invocations + 1);
            _idle.Add(instance);
            if (instance.IsRetired)
                Retire(instance);
            while (IsOverfull)
                Retire(_idle[0]);
        }
    }

    public TimeSpan IdleTimeOf(WarmInstance instance, TimeSpan now)
    {
        lock (_gate)
            return now - (instance.IdleSince ?? now);
    }

    /// <summary>Stops the instance as soon as no call uses it.</summary>
    public void Retire(WarmInstance instance)
    {
        lock (_gate)
        {
            instance.IsRetired = true;
            if (_idle.Remove(instance))
                instance.Stop();
        }
    }
}
