using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace QuilActors.Storage.Plugins;

/// <summary>Replaces Akka.NET's default serializer. A row names its own serializer, and this one would build any type
/// from plain JSON, bypassing the cipher. A node never stores anything with it.</summary>
sealed class GuardedJsonSerializer(ExtendedActorSystem owner, Config config) : NewtonSoftJsonSerializer(owner, config)
{
    public override int Identifier => 1;

    public override object FromBinary(byte[] bytes, Type type) => system.Events().Cipher.Key is null
        ? base.FromBinary(bytes, type)
        : throw new InvalidDataException("a row is in JSON, so this node did not write it; see `quil journal verify`");
}
