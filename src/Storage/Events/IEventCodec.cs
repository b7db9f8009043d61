namespace QuilActors.Storage.Events;

/// <summary>Encodes and decodes the payloads of one manifest. Register it with <c>system.Events().Register(codec)</c>;
/// types are never loaded by name.</summary>
interface IEventCodec
{
    /// <summary>The codec family's number, column <c>identifier</c>.</summary>
    int Identifier { get; }

    /// <summary>The name stored beside each payload, column <c>manifest</c>; unique in a system.</summary>
    string Manifest { get; }

    /// <summary>Whether this codec writes <paramref name="payload"/>. The first registered one that does is taken.
    /// </summary>
    bool Handles(object payload);

    /// <summary>The stored form.</summary>
    byte[] Encode(object payload);

    /// <summary>The object <see cref="Encode"/> was given. Throws on bytes it did not write.</summary>
    object Decode(ReadOnlySpan<byte> bytes);
}
