using Akka.Actor;
using Akka.Serialization;
using QuilActors.Storage.Events;

namespace QuilActors.Storage.Plugins;

/// <summary>An Akka.NET serializer backed by the system's event codecs. It stores manifests, never type
/// names.</summary>
/// <param name="system">The system whose codecs are used.</param>
/// <param name="identifier">The codecs' number, stored with each event.</param>
abstract class EventSerializer(ExtendedActorSystem system, int identifier)
    : SerializerWithStringManifest(system)
{
    [ThreadStatic]
    static long _written;

    EventStores? _codecs;

    /// <summary>Bytes that were written on this thread.</summary>
    internal static long Written => _written;

    /// <inheritdoc />
    public override int Identifier => identifier;

    EventStores Codecs => _codecs ??= system.Events();

    /// <inheritdoc />
    public override string Manifest(object o) => Codecs.Cipher.StoredManifest(Codecs.CodecFor(o).Manifest);

    /// <inheritdoc />
    public override byte[] ToBinary(object obj)
    {
        var codec = Codecs.CodecFor(obj);
        var (_, bytes) = Codecs.Cipher.Encrypt(codec.Manifest, codec.Encode(obj));
        _written += bytes.Length;
        return bytes;
    }

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest)
    {
        (manifest, bytes) = Codecs.Cipher.Read(manifest, bytes);
        return Codecs.Decode(identifier, manifest, bytes);
    }
}

/// <summary>Serializes events and snapshots in the canonical encoding.</summary>
sealed class CanonicalEventSerializer(ExtendedActorSystem system) : EventSerializer(system, 1001);

/// <summary>Serializes strings and integers.</summary>
sealed class BasicEventSerializer(ExtendedActorSystem system)
    : EventSerializer(system, BasicCodecs.BasicIdentifier);
