using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace QuilActors.Actors.Machines;

/// <summary>Stands where Akka.NET has a serializer that loads a type by its name from the wire. One with manifests is
/// handed the name as text, and nothing is looked up before it refuses.</summary>
/// <param name="system">The actor system.</param>
/// <param name="identifier">Of the serializer that it stands for.</param>
public abstract class RefusingSerializer(ExtendedActorSystem system, int identifier)
    : SerializerWithStringManifest(system)
{
    public override int Identifier => identifier;

    public override string Manifest(object o)
        => throw new SerializationException($"{o.GetType()} may not leave this machine");

    public override byte[] ToBinary(object obj)
        => throw new SerializationException($"{obj.GetType()} may not leave this machine");

    public override object FromBinary(byte[] bytes, string manifest) => throw Refusal(manifest);

    internal static SerializationException Refusal(string? manifest)
        => new($"another machine sent an object by its type's name, '{manifest}'");
}

/// <summary>For JSON.</summary>
public sealed class NoJson(ExtendedActorSystem system) : RefusingSerializer(system, 1)
{
    /// <summary>Akka.NET has settings for JSON.</summary>
    public NoJson(ExtendedActorSystem system, Config settings)
        : this(system)
        => _ = settings;
}

/// <summary>For protobuf messages of any type.</summary>
public sealed class NoProtobuf(ExtendedActorSystem system) : RefusingSerializer(system, 2);

/// <summary>For actors that another machine would start here.</summary>
public sealed class NoRemoteActors(ExtendedActorSystem system) : RefusingSerializer(system, 3);

/// <summary>For plain bytes: they go as streams.</summary>
public sealed class NoBytes(ExtendedActorSystem system) : RefusingSerializer(system, 4);

/// <summary>For Akka.NET's reliable delivery.</summary>
public sealed class NoDeliveries(ExtendedActorSystem system) : RefusingSerializer(system, 36);
