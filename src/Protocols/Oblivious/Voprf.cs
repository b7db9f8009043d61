using System.Security.Cryptography;
using QuilActors.Crypto.Oblivious;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>The verifiable oblivious pseudorandom function of RFC 9497, ristretto255-SHA512: a client gets F(key,
/// input) and a proof of which key it was; the holder of the key sees a uniform point.</summary>
static class Voprf
{
    public const int ElementBytes = Ristretto255.ElementBytes;
    public const int ProofBytes = 2 * ElementBytes;

    static ReadOnlySpan<byte> Context => "OPRFV1-\u0001-ristretto255-SHA512"u8;

    public static byte[] RandomScalar(Entropy entropy) => Ristretto255.Reduce(entropy(Ristretto255.WideBytes));

    /// <summary>Whether this is the canonical encoding of a point other than the identity.</summary>
    public static bool IsElement(ReadOnlySpan<byte> point)
        => Ristretto255.IsPoint(point) && point.ContainsAnyExcept((byte)0);

    public static byte[] Blind(ReadOnlySpan<byte> input, byte[] blind)
        => Ristretto255.Multiply(blind, RistrettoHash.ToPoint(Expand(input, "HashToGroup-"u8)));

    /// <summary>Evaluates the function directly, given both key and input.</summary>
    public static byte[] Evaluate(byte[] key, ReadOnlySpan<byte> input) => Output(input, Blind(input, key));

    /// <summary>The points have passed <see cref="IsElement"/>; the nonce is a new random scalar.</summary>
    public static (byte[][] Evaluated, byte[] Proof) BlindEvaluate(byte[] key, byte[][] blinded, byte[] nonce)
    {
        var publicKey = Ristretto255.MultiplyBase(key);
        var evaluated = Array.ConvertAll(blinded, point => Ristretto255.Multiply(key, point));
        var (m, z) = Composites(publicKey, blinded, evaluated);
        var c = Challenge(publicKey, m, z, Ristretto255.MultiplyBase(nonce), Ristretto255.Multiply(nonce, m));
        return (evaluated, [.. c, .. Ristretto255.SubtractScalars(nonce, Ristretto255.MultiplyScalars(c, key))]);
    }

    public static bool Verify(byte[] publicKey, byte[][] blinded, byte[][] evaluated, byte[] proof)
    {
        if (proof.Length != ProofBytes || evaluated.Length != blinded.Length || !IsElement(publicKey)
            || !evaluated.All(static point => IsElement(point)))
            return false;
        var (c, s) = (proof[..ElementBytes], proof[ElementBytes..]);
        var (m, z) = Composites(publicKey, blinded, evaluated);
        return s.SequenceEqual(Ristretto255.Reduce([.. s, .. new byte[ElementBytes]]))
            && c.SequenceEqual(Challenge(publicKey, m, z,
                Ristretto255.Add(Ristretto255.MultiplyBase(s), Ristretto255.Multiply(c, publicKey)),
                Ristretto255.Add(Ristretto255.Multiply(s, m), Ristretto255.Multiply(c, z))));
    }

    /// <summary>The output, from a point that has passed <see cref="Verify"/>.</summary>
    public static byte[] Unblind(ReadOnlySpan<byte> input, byte[] blind, byte[] evaluated)
        => Output(input, Ristretto255.Multiply(Ristretto255.Invert(blind), evaluated));

    static byte[] Output(ReadOnlySpan<byte> input, byte[] point)
        => SHA512.HashData([.. Counted(input), .. Counted(point), .. "Finalize"u8]);

    static (byte[] M, byte[] Z) Composites(byte[] publicKey, byte[][] blinded, byte[][] evaluated)
    {
        var seed = SHA512.HashData([.. Counted(publicKey), .. Counted([.. "Seed-"u8, .. Context])]);
        var (m, z) = (new byte[ElementBytes], new byte[ElementBytes]);
        for (var i = 0; i < blinded.Length; i++)
        {
            var weight = HashToScalar([.. Counted(seed), (byte)(i >> 8), (byte)i, .. Counted(blinded[i]),
                .. Counted(evaluated[i]), .. "Composite"u8]);
            m = Ristretto255.Add(m, Ristretto255.Multiply(weight, blinded[i]));
            z = Ristretto255.Add(z, Ristretto255.Multiply(weight, evaluated[i]));
        }
        return (m, z);
    }

    static byte[] Challenge(params byte[][] points)
        => HashToScalar([.. points.SelectMany(static point => Counted(point)), .. "Challenge"u8]);

    static byte[] HashToScalar(ReadOnlySpan<byte> message) => Ristretto255.Reduce(Expand(message, "HashToScalar-"u8));

    // expand_message_xmd of RFC 9380 for 64 bytes, which are one digest.
    static byte[] Expand(ReadOnlySpan<byte> message, ReadOnlySpan<byte> purpose)
    {
        byte[] domain = [.. purpose, .. Context, (byte)(purpose.Length + Context.Length)];
        var first = SHA512.HashData([.. new byte[128], .. message, 0, Ristretto255.WideBytes, 0, .. domain]);
        return SHA512.HashData([.. first, 1, .. domain]);
    }

    static byte[] Counted(ReadOnlySpan<byte> bytes) => [(byte)(bytes.Length >> 8), (byte)bytes.Length, .. bytes];
}
