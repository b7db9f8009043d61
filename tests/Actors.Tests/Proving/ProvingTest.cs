using System.Collections.Concurrent;
using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Vdf;
using QuilActors.Storage.Plugins;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Proving;

/// <summary>A system per test with a parent that collects what its child tells it.</summary>
public abstract class ProvingTest : IDisposable
{
    protected static readonly TimeSpan Deadline = Hang.Limit;

    private protected static readonly VdfProfile Profile = VdfProfile.Test256;

    protected static readonly byte[] Challenge = [.. Enumerable.Range(0, 32).Select(i => (byte)i)];

    readonly BlockingCollection<object> _inbox = [];

    protected ActorSystem Sys { get; private set; } = NodeSystem.Create("proving", new EventStoresSetup(null, null));

    private protected static VdfArithmetics Arithmetics { get; } = VdfArithmetics.Auto();

    public void Dispose()
    {
        Assert.True(Sys.Terminate().Wait(Deadline), "the system did not terminate");
        _inbox.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Ends the system and goes on in another one, as a process that is started again.</summary>
    private protected void Reboot(EventStoresSetup stores)
    {
        Assert.True(Sys.Terminate().Wait(Deadline), "the system did not terminate");
        while (_inbox.TryTake(out _))
        {
        }
        Sys = NodeSystem.Create("proving", stores);
    }

    /// <summary>The child of a parent whose inbox this test reads.</summary>
    protected IActorRef ChildOf(Props props, string owner = "owner")
    {
        Sys.ActorOf(NodeProps.Of(() => new Parent(props, _inbox)), owner);
        return Expect<IActorRef>();
    }

    /// <summary>Tells so that answers come to this test's inbox: those to one call in the order they were told.
    /// </summary>
    protected void Tell(IActorRef target, params object[] messages)
    {
        var collector = Sys.ActorOf(NodeProps.Of(() => new Collector(_inbox)));
        foreach (var message in messages)
            target.Tell(message, collector);
    }

    /// <summary>Suspends the target meanwhile, so that the first message's work cannot end before the last arrives.
    /// </summary>
    protected void TellAtOnce(IActorRef target, params object[] messages)
    {
        ((IInternalActorRef)target).Suspend();
        Tell(target, messages);
        ((IInternalActorRef)target).Resume();
    }

    protected T Expect<T>()
    {
        Assert.True(_inbox.TryTake(out var next, Deadline), $"no message in time, expected {typeof(T).Name}");
        return Assert.IsType<T>(next, exactMatch: false);
    }

    /// <summary>The next message that is no progress report.</summary>
    protected object ExpectOutcome()
    {
        while (true)
            if (Expect<object>() is var next and not Actors.Proving.VdfProgressed)
                return next;
    }

    sealed class Parent : ReceiveActor
    {
        public Parent(Props child, BlockingCollection<object> inbox)
        {
            inbox.Add(Context.ActorOf(child, "child"));
            ReceiveAny(inbox.Add);
        }
    }

    sealed class Collector : ReceiveActor
    {
        public Collector(BlockingCollection<object> inbox) => ReceiveAny(inbox.Add);
    }
}
