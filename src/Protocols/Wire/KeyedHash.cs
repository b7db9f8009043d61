using QuilActors.Crypto.Sodium;

namespace QuilActors.Protocols.Wire;

/// <summary>For tables whose keys users choose: who does not know the key cannot make two of them meet.</summary>
public static class KeyedHash
{
    public const int KeyBytes = SipHash.KeyBytes;

    /// <inheritdoc cref="SipHash.Of"/>
    public static ulong Of(ReadOnlySpan<byte> key, ReadOnlySpan<byte> bytes) => SipHash.Of(key, bytes);
}
