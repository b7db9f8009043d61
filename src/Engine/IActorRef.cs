using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Util;

namespace QuilActors.Engine;

/// <summary>A reference to an actor.</summary>
public interface IActorRef : Akka.Actor.IActorRef;

/// <summary>Wraps an Akka.NET reference in the legacy interface. The two are equal and interchangeable.</summary>
sealed class ActorRef : IActorRef, IInternalActorRef
{
    readonly IInternalActorRef _inner;

    ActorRef(IInternalActorRef inner) => _inner = inner;

    public ActorPath Path => _inner.Path;

    public bool IsLocal => _inner.IsLocal;

    public IInternalActorRef Parent => _inner.Parent;

    public IActorRefProvider Provider => _inner.Provider;

    [Obsolete("as in Akka.NET")]
    public bool IsTerminated => _inner.IsTerminated;

    public static IActorRef Of(Akka.Actor.IActorRef actor)
        => actor as IActorRef ?? new ActorRef((IInternalActorRef)actor);

    public void Tell(object message, Akka.Actor.IActorRef? sender)
        => _inner.Tell(message, sender is ActorRef own ? own._inner : sender!);

    public Akka.Actor.IActorRef GetChild(IReadOnlyList<string> name) => _inner.GetChild(name);

    public void Resume(Exception? causedByFailure = null) => _inner.Resume(causedByFailure);

    public void Start() => _inner.Start();

    public void Stop() => _inner.Stop();

    public void Restart(Exception cause) => _inner.Restart(cause);

    public void Suspend() => _inner.Suspend();

    public void SendSystemMessage(ISystemMessage message, Akka.Actor.IActorRef sender)
        => _inner.SendSystemMessage(message);

    public void SendSystemMessage(ISystemMessage message) => _inner.SendSystemMessage(message);

    public ISurrogate ToSurrogate(Akka.Actor.ActorSystem system) => _inner.ToSurrogate(system);

    public bool Equals(Akka.Actor.IActorRef? other) => _inner.Equals(other is ActorRef own ? own._inner : other);

    public override bool Equals(object? obj) => Equals(obj as Akka.Actor.IActorRef);

    public override int GetHashCode() => _inner.GetHashCode();

    public int CompareTo(Akka.Actor.IActorRef? other) => _inner.CompareTo(other);

    public int CompareTo(object? obj) => CompareTo(obj as Akka.Actor.IActorRef);

    public override string? ToString() => _inner.ToString();
}
