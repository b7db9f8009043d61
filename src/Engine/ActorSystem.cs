using System.Diagnostics.CodeAnalysis;

namespace QuilActors.Engine;

/// <summary>A wrapper of an Akka.NET actor system, for programs written against the first release.</summary>
public sealed class ActorSystem : IDisposable
{
    readonly Akka.Actor.ActorSystem _system;

    ActorSystem(Akka.Actor.ActorSystem system) => _system = system;

    /// <summary>The system's name.</summary>
    public string Name => _system.Name;

    /// <summary>Completes when all actors have ended.</summary>
    public Task WhenTerminated => _system.WhenTerminated;

    /// <summary>Starts an actor system.</summary>
    public static ActorSystem Create(string name) => new(Akka.Actor.ActorSystem.Create(
        name, "akka { loglevel = WARNING, stdout-loglevel = WARNING }"));

    /// <summary>Starts an actor.</summary>
    public IActorRef ActorOf(Props props, string? name = null) => _system.ActorOf(props, name);

    /// <summary>Stops an actor.</summary>
    public void Stop(IActorRef actor) => _system.Stop(actor);

    /// <summary>Stops all actors.</summary>
    public Task Terminate() => _system.Terminate();

    /// <inheritdoc />
    public void Dispose() => _system.Dispose();
}

/// <summary>The factory that creates an actor at every start and restart.</summary>
public sealed class Props
{
    readonly Akka.Actor.Props _props;

    Props(Akka.Actor.Props props) => _props = props;

    /// <summary>Props that call this factory.</summary>
    public static Props Create<T>(Func<T> factory)
        where T : Akka.Actor.ActorBase
        => new(Akka.Actor.Props.CreateBy(new Producer<T>(factory)));

    /// <summary>Props that call the parameterless constructor.</summary>
    public static Props Create<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>()
        where T : Akka.Actor.ActorBase, new()
        => Create(static () => new T());

    /// <summary>The underlying Akka.NET props.</summary>
    public Akka.Actor.Props ToAkka() => _props;

    sealed class Producer<T>(Func<T> factory) : Akka.Actor.IIndirectActorProducer
        where T : Akka.Actor.ActorBase
    {
        public Type ActorType => typeof(T);

        public Akka.Actor.ActorBase Produce() => factory();

        public void Release(Akka.Actor.ActorBase actor)
        {
        }
    }
}

/// <summary>Placeholder actor references.</summary>
public static class ActorRefs
{
    /// <summary>No sender.</summary>
    public static IActorRef? NoSender => null;

    /// <summary>Discards all messages.</summary>
    public static IActorRef Nobody { get; } = ActorRef.Of(Akka.Actor.ActorRefs.Nobody);
}

/// <summary>Extension methods for both Akka.NET references and their wrappers.</summary>
public static class ActorRefExtensions
{
    /// <summary>Starts an actor in a system, or as a child.</summary>
    public static IActorRef ActorOf(this Akka.Actor.IActorRefFactory factory, Props props, string? name = null)
        => ActorRef.Of(factory.ActorOf(props.ToAkka(), name));

    /// <summary>Sends a message with the current actor as sender.</summary>
    public static void Tell(this Akka.Actor.IActorRef receiver, object message)
        => Akka.Actor.ActorRefImplicitSenderExtensions.Tell(receiver, message);

    /// <summary>Forwards a message, keeping its sender.</summary>
    public static void Forward(this Akka.Actor.IActorRef receiver, object message)
        => Akka.Actor.ActorRefImplicitSenderExtensions.Forward(receiver, message);

    /// <summary>Sends a request and returns the reply.</summary>
    public static Task<T> Ask<T>(this Akka.Actor.IActorRef receiver, object message, TimeSpan? timeout = null)
        => Akka.Actor.Futures.Ask<T>(receiver, message, timeout);
}
