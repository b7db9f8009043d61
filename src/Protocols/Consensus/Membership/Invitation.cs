using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Proof that a node knows the network's shared key: HMAC-SHA256 under that key of "qa/join", the filter and
/// the node's public key. It is useless with any other public key.</summary>
static class Invitation
{
    /// <summary>Verifies an invitation in constant time.</summary>
    public static bool IsOf(Bytes32 shown, ReadOnlySpan<byte> clusterKey, Bytes32 filter, Bytes32 publicKey)
        => CryptographicOperations.FixedTimeEquals(shown.ToArray(), Of(clusterKey, filter, publicKey).ToArray());

    public static Bytes32 Of(ReadOnlySpan<byte> clusterKey, Bytes32 filter, Bytes32 publicKey)
    {
        ReadOnlySpan<byte> name = "qa/join"u8;
        return new Bytes32(HMACSHA256.HashData(clusterKey, [.. name, .. filter.ToArray(), .. publicKey.ToArray()]));
    }
}
