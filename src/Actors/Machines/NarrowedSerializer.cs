using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Remote.Serialization;
using Akka.Serialization;
using Akka.Util;

namespace QuilActors.Actors.Machines;

/// <summary>Stands before a serializer of Akka.NET that remoting needs, and lets only those of its messages through
/// that machines send each other. For the others it would load a type by its name from the wire: their own, or that of
/// an exception in them.</summary>
/// <param name="system">The actor system.</param>
/// <param name="inner">The serializer that it stands for; the bytes are those of that one.</param>
public abstract class NarrowedSerializer(ExtendedActorSystem system, Serializer inner)
    : SerializerWithStringManifest(system)
{
    public override int Identifier => inner.Identifier;

    public override string Manifest(object o) => inner switch
    {
        SerializerWithStringManifest named => named.Manifest(o),
        _ => inner.IncludeManifest ? o.GetType().TypeQualifiedName() : "",
    };

    public override byte[] ToBinary(object obj) => inner.ToBinary(obj);

    /// <exception cref="SerializationException">Machines do not send that.</exception>
    public override object FromBinary(byte[] bytes, string manifest) => Read(inner, bytes, manifest ?? "")
        ?? throw RefusingSerializer.Refusal(manifest);

    /// <returns>Null for what is not let through.</returns>
    protected abstract object? Read(Serializer serializer, byte[] bytes, string manifest);
}

/// <summary>Of the messages between the systems: who watches an actor, and that it ended.</summary>
public sealed class OnlyWatches(ExtendedActorSystem system)
    : NarrowedSerializer(system, new SystemMessageSerializer(system))
{
    static readonly FrozenDictionary<string, Type> _known =
        new[] { typeof(Watch), typeof(Unwatch), typeof(DeathWatchNotification) }
            .ToFrozenDictionary(static type => type.TypeQualifiedName());

    protected override object? Read(Serializer serializer, byte[] bytes, string manifest)
        => _known.TryGetValue(manifest, out var type) ? serializer.FromBinary(bytes, type) : null;
}

/// <summary>A message to a path, which needs no name.</summary>
public sealed class OnlySelections(ExtendedActorSystem system)
    : NarrowedSerializer(system, new MessageContainerSerializer(system))
{
    protected override object? Read(Serializer serializer, byte[] bytes, string manifest)
        => manifest.Length == 0 ? serializer.FromBinary<ActorSelectionMessage>(bytes) : null;
}

/// <summary>Akka.NET's small messages, but for a <see cref="Status.Failure"/>.</summary>
public sealed class NoFailures(ExtendedActorSystem system)
    : NarrowedSerializer(system, new MiscMessageSerializer(system))
{
    static readonly Status.Failure _failure = new(null);

    protected override object? Read(Serializer serializer, byte[] bytes, string manifest)
        => manifest == Manifest(_failure)
            ? null
            : ((SerializerWithStringManifest)serializer).FromBinary(bytes, manifest);
}
