using System.Diagnostics.CodeAnalysis;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups.Threshold;

/// <summary>A member's decryption share for one box, with a Chaum-Pedersen proof of correctness.</summary>
sealed record OpeningPart(ushort Member, Point Value, Scalar Challenge, Scalar Response);

/// <summary>Threshold encryption: anyone can encrypt to a group's key, and a threshold of members can
/// decrypt.</summary>
[Experimental(Experiments.Diagnostic)]
static class GroupSeal
{
    /// <summary>The ephemeral point, the proof of knowledge of its secret, and the tag.</summary>
    public const int OverheadBytes = HeadBytes + Aead.TagBytes;

    const int HeadBytes = 3 * Ristretto255.ElementBytes;

    public static byte[] To(Point key, ReadOnlySpan<byte> plain, Entropy entropy)
    {
        var secret = Scalar.Draw(entropy);
        var once = Point.Of(secret);
        var body = new byte[plain.Length + Aead.TagBytes];
        Aead.Encrypt(KeyOf(secret * key, once, key), new byte[Aead.NonceBytes], plain, [], body);
        // Without the proof, members who agree to open one box could be handed the point of another.
        var proof = KnowledgeProof.Of(secret, ContextOf(body), entropy);
        return [.. once.ToArray(), .. Fields.Join(proof.Write), .. body];
    }

    /// <summary>Null if the box is malformed or was modified.</summary>
    public static OpeningPart? PartOf(ReadOnlySpan<byte> box, ushort member, Scalar share, Entropy entropy)
    {
        if (PointOf(box) is not { } once)
            return null;
        var (nonce, value) = (Scalar.Draw(entropy), share * once);
        var challenge = Challenge(once, Point.Of(share), value, Point.Of(nonce), nonce * once);
        return new(member, value, challenge, nonce - challenge * share);
    }

    /// <summary>Null without a threshold of valid shares; invalid ones are skipped.</summary>
    public static byte[]? Open(ReadOnlySpan<byte> box, PublicPolynomial sharing, IEnumerable<OpeningPart> parts)
    {
        if (PointOf(box) is not { } once)
            return null;
        var right = parts.Where(part => IsRight(part, once, sharing.At(part.Member)))
            .DistinctBy(static part => part.Member).Take(sharing.Threshold).ToList();
        var members = right.ConvertAll(static part => part.Member);
        var shared = Point.Sum(right.Select(part => Polynomial.Weight(part.Member, members) * part.Value));
        var plain = new byte[box.Length - OverheadBytes];
        return Aead.TryDecrypt(KeyOf(shared, once, sharing.Key), new byte[Aead.NonceBytes], box[HeadBytes..], [], plain)
            ? plain
            : null;
    }

    static bool IsRight(OpeningPart part, Point once, Point publicShare) => part.Challenge == Challenge(
        once, publicShare, part.Value, Point.Of(part.Response) + part.Challenge * publicShare,
        part.Response * once + part.Challenge * part.Value);

    static Point? PointOf(ReadOnlySpan<byte> box)
    {
        var reader = new CanonicalReader(box);
        var (once, proof) = (Point.Read(ref reader), KnowledgeProof.Read(ref reader));
        return reader.Remaining >= Aead.TagBytes && proof.Proves(once, ContextOf(box[HeadBytes..])) ? once : null;
    }

    static byte[] ContextOf(ReadOnlySpan<byte> body) => [.. "qa/gseal/pok/v1\0"u8, .. body];

    static Scalar Challenge(params Point[] points)
        => Scalar.Hash([.. "qa/gseal/part/v1\0"u8, .. points.SelectMany(static point => point.ToArray())]);

    static byte[] KeyOf(Point shared, Point once, Point key)
        => Kdf.Derive(shared.ToArray(), [.. once.ToArray(), .. key.ToArray()], "qa/gseal/v1\0"u8);
}
