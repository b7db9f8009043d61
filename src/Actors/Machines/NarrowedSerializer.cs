using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Remote.Serialization;
using Akka.Serialization;
using Akka.Util;

namespace QuilActors.Actors.Machines;

/// <summary>Restricts an Akka.NET serializer that remoting needs to the messages that machines exchange. For other
/// messages it would load a type, or an embedded exception's type, by a name from the wire.</summary>
/// <param name="system">The actor system.</param>
/// <param name="inner">The wrapped serializer, which defines the wire format.</param>
abstract class NarrowedSerializer(ExtendedActorSystem system, Serializer inner)
    : SerializerWithStringManifest(system)
{
    public override int Identifier => inner.Identifier;

    public override string Manifest(object o) => inner switch
    {
        SerializerWithStringManifest named => named.Manifest(o),
        _ => inner.IncludeManifest ? o.GetType().TypeQualifiedName() : "",
    };

    public override byte[] ToBinary(object obj) => inner.ToBinary(obj);

    /// <exception cref="SerializationException">The message is not allowed.</exception>
    public override object FromBinary(byte[] bytes, string manifest) => Read(inner, bytes, manifest ?? "")
        ?? throw RefusingSerializer.Refusal(manifest);

    /// <returns>Null if the message is not allowed.</returns>
    protected abstract object? Read(Serializer serializer, byte[] bytes, string manifest);
}

/// <summary>Allows only the death watch system messages.</summary>
sealed class OnlyWatches(ExtendedActorSystem system)
    : NarrowedSerializer(system, new SystemMessageSerializer(system))
{
    static readonly FrozenDictionary<string, Type> _known =
        new[] { typeof(Watch), typeof(Unwatch), typeof(DeathWatchNotification) }
            .ToFrozenDictionary(static type => type.TypeQualifiedName());

    protected override object? Read(Serializer serializer, byte[] bytes, string manifest)
        => _known.TryGetValue(manifest, out var type) ? serializer.FromBinary(bytes, type) : null;
}

/// <summary>Allows only actor selection messages, which need no manifest.</summary>
sealed class OnlySelections(ExtendedActorSystem system)
    : NarrowedSerializer(system, new MessageContainerSerializer(system))
{
    protected override object? Read(Serializer serializer, byte[] bytes, string manifest)
        => manifest.Length == 0 ? serializer.FromBinary<ActorSelectionMessage>(bytes) : null;
}

/// <summary>Allows Akka.NET's miscellaneous messages except <see cref="Status.Failure"/>.</summary>
sealed class NoFailures(ExtendedActorSystem system)
    : NarrowedSerializer(system, new MiscMessageSerializer(system))
{
    static readonly Status.Failure _failure = new(null);

    protected override object? Read(Serializer serializer, byte[] bytes, string manifest)
        => manifest == Manifest(_failure)
            ? null
            : ((SerializerWithStringManifest)serializer).FromBinary(bytes, manifest);
}
