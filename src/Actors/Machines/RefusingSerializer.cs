using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace QuilActors.Actors.Machines;

/// <summary>Disables an Akka.NET serializer that would load types by names from the wire. As a string-manifest
/// serializer it receives the name as text, so no type is resolved before it refuses.</summary>
/// <param name="system">The actor system.</param>
/// <param name="identifier">The identifier of the disabled serializer.</param>
abstract class RefusingSerializer(ExtendedActorSystem system, int identifier)
    : SerializerWithStringManifest(system)
{
    public override int Identifier => identifier;

    public override string Manifest(object o)
        => throw new SerializationException($"{o.GetType()} may not be sent to another machine");

    public override byte[] ToBinary(object obj)
        => throw new SerializationException($"{obj.GetType()} may not be sent to another machine");

    public override object FromBinary(byte[] bytes, string manifest) => throw Refusal(manifest);

    internal static SerializationException Refusal(string? manifest)
        => new($"refused a message from another machine: its type '{manifest}' is not allowed");
}

/// <summary>Disables the JSON serializer.</summary>
sealed class NoJson(ExtendedActorSystem system) : RefusingSerializer(system, 1)
{
    /// <summary>Needed because Akka.NET passes settings to the JSON serializer.</summary>
    public NoJson(ExtendedActorSystem system, Config settings)
        : this(system)
        => _ = settings;
}

/// <summary>Disables the generic protobuf serializer.</summary>
sealed class NoProtobuf(ExtendedActorSystem system) : RefusingSerializer(system, 2);

/// <summary>Disables remote deployment of actors.</summary>
sealed class NoRemoteActors(ExtendedActorSystem system) : RefusingSerializer(system, 3);

/// <summary>Disables the byte array serializer; bulk data uses the stream port.</summary>
sealed class NoBytes(ExtendedActorSystem system) : RefusingSerializer(system, 4);

/// <summary>Disables Akka.NET's reliable delivery.</summary>
sealed class NoDeliveries(ExtendedActorSystem system) : RefusingSerializer(system, 36);
