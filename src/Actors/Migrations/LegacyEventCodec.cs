using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Migrations;

/// <summary>Reads a version of an event that is no longer written.</summary>
sealed class LegacyEventCodec<T>(string manifest, CanonicalRead<T> read) : IEventCodec where T : class, ICanonical<T>
{
    public int Identifier => CanonicalCodec<T>.CanonicalBinary;

    public string Manifest => manifest;

    public bool Handles(object payload) => false;

    public byte[] Encode(object payload) => throw new NotSupportedException($"'{manifest}' is not written any more");

    public object Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var record = read(ref reader);
        return reader.Complete
            ? record
            : throw new InvalidDataException($"cannot decode an event with manifest '{manifest}'");
    }
}
