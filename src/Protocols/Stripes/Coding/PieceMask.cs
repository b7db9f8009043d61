using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Xors each piece of a stripe with its own ChaCha20 keystream. All pieces therefore differ, and holders
/// cannot compute one from the others to pass an audit. Confidentiality comes from the blocks' own encryption. This
/// composition is experimental.</summary>
sealed class PieceMask
{
    readonly byte[] _key = new byte[ChaCha20.KeyBytes];

    /// <param name="clusterKey">The account's secret.</param>
    /// <param name="stripe">The stripe's random id, which is never used for other data.</param>
    public PieceMask(ReadOnlySpan<byte> clusterKey, Bytes32 stripe)
        => HKDF.DeriveKey(HashAlgorithmName.SHA256, clusterKey, _key, stripe.ToArray(), "qa/os/piece/v1"u8);

    /// <summary>Masks or unmasks a range that begins at <paramref name="offset"/> in a piece. The output has the
    /// input's length and may be the input itself.</summary>
    public void Apply(int piece, int offset, ReadOnlySpan<byte> input, Span<byte> output)
        => ChaCha20.Xor(_key, (ulong)piece, (ulong)offset, input, output);
}
