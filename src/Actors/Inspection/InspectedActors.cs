using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Inspection;

/// <summary>A thread-safe registry of an actor system's mailboxes, by actor path.</summary>
sealed class InspectedActors
{
    static readonly ConditionalWeakTable<ActorSystem, InspectedActors> All = [];

    readonly ConcurrentDictionary<string, InspectedQueue> _byPath = new(StringComparer.Ordinal);
    readonly ActorSystem _system;
    long _count, _messages, _peerRequests;

    InspectedActors(ActorSystem system)
    {
        _system = system;
        Traces = new ActorTraces(system);
        var setup = system.Settings.Setup.Get<NodeSystemSetup>();
        if (!setup.HasValue)
            return;
        Observer = setup.Value.Observer;
        MeasuresTimes = setup.Value.MeasuresTimes;
    }

    public IMessageObserver? Observer { get; }

    public bool MeasuresTimes { get; } = true;

    public ActorTraces Traces { get; }

    /// <summary>Monotonic time in 100 ns ticks; never 0.</summary>
    public long Now => _system.Scheduler.HighResMonotonicClock.Ticks | 1;

    public ActorMeters? Meters { get; set; }

    /// <summary>Messages that all actors have handled, including those that have stopped.</summary>
    public long Messages => Interlocked.Read(ref _messages);

    /// <summary>Requests that they have sent to other nodes.</summary>
    public long PeerRequests => Interlocked.Read(ref _peerRequests);

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<InspectedQueue> Queues => [.. _byPath.Values.OrderBy(static queue => queue.Number)];

    public static InspectedActors Of(ActorSystem system)
        => All.GetValue(system, static system => new InspectedActors(system));

    public void CountMessage() => Interlocked.Increment(ref _messages);

    public void CountPeerRequest() => Interlocked.Increment(ref _peerRequests);

    public long Add(InspectedQueue queue)
    {
        _byPath[queue.Path] = queue;
        return Interlocked.Increment(ref _count);
    }

    public void Remove(InspectedQueue queue) => _byPath.TryRemove(KeyValuePair.Create(queue.Path, queue));

    public InspectedQueue? Find(string path)
        => _byPath.GetValueOrDefault(path.Length > 1 ? path.TrimEnd('/') : path);

    /// <summary>Subscribes to actor restarts.</summary>
    public void Listen() => _system.EventStream.Subscribe(new RestartsRef(this, _system), typeof(ActorRestarted));

    void OnRestarted(ActorRestarted restarted)
    {
        if (Find(restarted.Subject.Path.ToStringWithoutAddress()) is not { } queue)
            return;
        queue.Restarts++;
        queue.LastFailure = new FailureView(
            restarted.Reason.GetType().Name, FirstLine(restarted.Reason.Message), Clock.Now(_system));
        Meters?.Restarted();
    }

    static string FirstLine(string text)
    {
        const int CharsMax = 400;
        var end = text.IndexOfAny(['\r', '\n']);
        text = end < 0 ? text : text[..end];
        return text.Length <= CharsMax ? text : text[..CharsMax];
    }

    /// <summary>Takes events on the thread that publishes them.</summary>
    sealed class RestartsRef(InspectedActors all, ActorSystem system) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "restarts";

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is ActorRestarted restarted)
                all.OnRestarted(restarted);
        }
    }
}
