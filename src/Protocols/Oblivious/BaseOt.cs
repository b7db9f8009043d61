using System.Security.Cryptography;
using QuilActors.Crypto.Oblivious;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>128 Masny-Rindal base oblivious transfers of random keys. The sender sends A = aG. For choice c, the
/// receiver sends a random r[1-c] and r[c] = bG + H(r[1-c]). Key j is derived from a(r[j] - H(r[1-j])), which equals bA
/// for j = c; the receiver cannot compute both.</summary>
static class BaseOt
{
    public const int Count = 128;
    public const int PairsBytes = Count * PairBytes;

    const int PointBytes = Ristretto255.ElementBytes;
    const int PairBytes = 2 * PointBytes;

    static readonly TaggedHash KeyHash = new("qa/ot/base-key");

    /// <summary>The receiver's side: its reply to the sender's point, and the chosen keys.</summary>
    public static (byte[] Pairs, UInt128[] Keys) Choose(Bytes32 session, byte[] point, UInt128 choices, Entropy entropy)
    {
        var (pairs, keys) = (new byte[PairsBytes], new UInt128[Count]);
        for (var i = 0; i < Count; i++)
        {
            var (choice, secret) = ((int)(choices >> i) & 1, Voprf.RandomScalar(entropy));
            var other = RistrettoHash.ToPoint(entropy(Ristretto255.WideBytes));
            var pair = pairs.AsSpan(i * PairBytes, PairBytes);
            other.CopyTo(pair[((1 - choice) * PointBytes)..]);
            Ristretto255.Add(Ristretto255.MultiplyBase(secret), Mask(session, i, choice, other))
                .CopyTo(pair[(choice * PointBytes)..]);
            keys[i] = Key(session, i, choice, point, pair, Ristretto255.Multiply(secret, point));
        }
        return (pairs, keys);
    }

    /// <summary>The sender's side: key j of transfer i is at 2i + j. Null if a point is invalid.</summary>
    public static UInt128[]? Both(Bytes32 session, byte[] secret, ReadOnlySpan<byte> pairs)
    {
        var (point, keys) = (Ristretto255.MultiplyBase(secret), new UInt128[2 * Count]);
        var negative = Ristretto255.SubtractScalars(new byte[PointBytes], secret);
        for (var at = 0; at < keys.Length; at++)
        {
            var (i, side) = Math.DivRem(at, 2);
            var own = pairs.Slice(at * PointBytes, PointBytes);
            if (!Voprf.IsElement(own))
                return null;
            var mask = Mask(session, i, side, pairs.Slice((at ^ 1) * PointBytes, PointBytes));
            keys[at] = Key(session, i, side, point, pairs.Slice(i * PairBytes, PairBytes),
                Ristretto255.Add(Ristretto255.Multiply(secret, own), Ristretto255.Multiply(negative, mask)));
        }
        return keys;
    }

    static byte[] Mask(Bytes32 session, int i, int side, ReadOnlySpan<byte> other) => RistrettoHash.ToPoint(
        SHA512.HashData([.. "qa/ot/base-mask\0"u8, .. session.ToArray(), (byte)i, (byte)side, .. other]));

    // Hashing the transcript lets one A serve all transfers, and prevents two from being made equal.
    static UInt128 Key(Bytes32 session, int i, int side, byte[] point, ReadOnlySpan<byte> pair, byte[] shared)
        => BitConverter.ToUInt128(
            KeyHash.Of([.. session.ToArray(), (byte)i, (byte)side, .. point, .. pair, .. shared]).ToArray());
}
