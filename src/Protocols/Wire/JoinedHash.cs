using QuilActors.Crypto.Hashing;

namespace QuilActors.Protocols.Wire;

/// <summary>SHA-256 of two concatenated parts.</summary>
static class JoinedHash
{
    public static Bytes32 Of(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second = default)
    {
        Span<byte> digest = stackalloc byte[Bytes32.Length];
        ShortSha256.Hash(first, second, digest);
        return new Bytes32(digest);
    }
}
