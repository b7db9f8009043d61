using System.Runtime.InteropServices;
using QuilActors.Crypto.Sodium;

namespace QuilActors.Crypto.Oblivious;

/// <summary>Hash-to-group for <see cref="Ristretto255"/>: points with an unknown discrete logarithm.</summary>
static partial class RistrettoHash
{
    /// <summary>The one-way map of RFC 9496, of 64 uniform bytes.</summary>
    public static byte[] ToPoint(ReadOnlySpan<byte> uniform)
    {
        Lengths.Require(uniform, Ristretto255.WideBytes, nameof(uniform));
        SodiumNative.Require();
        var point = new byte[Ristretto255.ElementBytes];
        _ = FromHash(point, uniform);
        return point;
    }

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_core_ristretto255_from_hash")]
    private static partial int FromHash(Span<byte> point, ReadOnlySpan<byte> uniform);
}
