using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Dispatch;

namespace QuilActors.Actors.Inspection;

/// <summary>Read-only access to the internals of Akka.NET's actor cells. A test fails if an Akka.NET version removes
/// one of them.</summary>
static class CellAccess
{
    static readonly FieldInfo State = Field(typeof(ActorCell), "_state");
    static readonly MethodInfo Watchers = Method(State.FieldType, "GetWatchedBy");
    static readonly MethodInfo Watching = Method(State.FieldType, "GetWatching");

    /// <summary>The actor itself; null while there is none.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Actor")]
    public static extern ActorBase? ActorOf(ActorCell cell);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "IsSuspended")]
    public static extern bool IsSuspended(Mailbox mailbox);

    public static IReadOnlyList<IActorRef> WatchersOf(ActorCell cell) => Refs(Watchers, cell);

    public static IReadOnlyList<IActorRef> WatchedBy(ActorCell cell) => Refs(Watching, cell);

    static IReadOnlyList<IActorRef> Refs(MethodInfo method, ActorCell cell)
        => [.. (IEnumerable<IActorRef>)method.Invoke(State.GetValue(cell), null)!];

    static FieldInfo Field(Type type, string name)
        => type.GetField(name, BindingFlags.NonPublic | BindingFlags.Instance)
            ?? throw new MissingFieldException(type.FullName, name);

    static MethodInfo Method(Type type, string name)
        => type.GetMethod(name) ?? throw new MissingMethodException(type.FullName, name);
}
