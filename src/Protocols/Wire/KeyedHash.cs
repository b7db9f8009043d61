using QuilActors.Crypto.Sodium;

namespace QuilActors.Protocols.Wire;

/// <summary>SipHash, for tables with user-chosen keys: collisions cannot be crafted without the secret key.</summary>
static class KeyedHash
{
    public const int KeyBytes = SipHash.KeyBytes;

    /// <inheritdoc cref="SipHash.Of"/>
    public static ulong Of(ReadOnlySpan<byte> key, ReadOnlySpan<byte> bytes) => SipHash.Of(key, bytes);
}
