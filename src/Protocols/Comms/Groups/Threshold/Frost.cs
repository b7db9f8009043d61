using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups.Threshold;

/// <summary>Single-use signing nonces. A second signature with them reveals the share.</summary>
sealed record FrostNonces(Scalar Hiding, Scalar Binding)
{
    public static FrostNonces Draw(Scalar share, Entropy entropy)
    {
        return new(Nonce(), Nonce());

        Scalar Nonce() => Scalar.Hash([.. Frost.Suite, .. "nonce"u8, .. entropy(32), .. share.ToArray()]);
    }

    public FrostCommitment Commit(ushort signer) => new(signer, Point.Of(Hiding), Point.Of(Binding));
}

sealed record FrostCommitment(ushort Signer, Point Hiding, Point Binding)
{
    internal static FrostCommitment Read(ref CanonicalReader reader)
    {
        var read = new FrostCommitment(reader.U16(), Point.Read(ref reader), Point.Read(ref reader));
        if (read.Signer == 0 || read.Hiding.IsNeutral || read.Binding.IsNeutral)
            reader.Fail();
        return read;
    }

    internal void Write(CanonicalWriter writer)
    {
        writer.U16(Signer);
        Hiding.Write(writer);
        Binding.Write(writer);
    }
}

/// <summary>One signature of FROST(ristretto255, SHA-512), RFC 9591, once its signers have committed.</summary>
sealed class Frost
{
    readonly SortedDictionary<ushort, (Scalar Factor, Point Nonce)> _signers = [];
    readonly Point _nonce;
    readonly Scalar _challenge;

    /// <exception cref="ArgumentException">A signer is named twice.</exception>
    public Frost(Point key, IReadOnlyList<FrostCommitment> commitments, ReadOnlySpan<byte> message)
    {
        var list = commitments.OrderBy(static one => one.Signer).SelectMany(static one
            => (byte[])[.. Scalar.Of(one.Signer).ToArray(), .. one.Hiding.ToArray(), .. one.Binding.ToArray()]);
        byte[] prefix =
        [
            .. Suite, .. "rho"u8, .. key.ToArray(), .. SHA512.HashData([.. Suite, .. "msg"u8, .. message]),
            .. SHA512.HashData([.. Suite, .. "com"u8, .. list]),
        ];
        foreach (var (signer, hiding, binding) in commitments)
        {
            var factor = Scalar.Hash([.. prefix, .. Scalar.Of(signer).ToArray()]);
            _signers.Add(signer, (factor, hiding + factor * binding));
        }
        _nonce = Point.Sum(_signers.Values.Select(static signer => signer.Nonce));
        _challenge = Challenge(_nonce, key, message);
    }

    internal static ReadOnlySpan<byte> Suite => "FROST-RISTRETTO255-SHA512-v1"u8;

    public static bool Verify(Point key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        var reader = new CanonicalReader(signature);
        var (nonce, response) = (Point.Read(ref reader), Scalar.Read(ref reader));
        return reader.Complete && !key.IsNeutral && !nonce.IsNeutral
            && Point.Of(response) == nonce + Challenge(nonce, key, message) * key;
    }

    public Scalar SignPart(ushort signer, Scalar share, FrostNonces nonces)
        => nonces.Hiding + nonces.Binding * _signers[signer].Factor + ChallengeOf(signer) * share;

    public bool IsPart(ushort signer, Point publicShare, Scalar part)
        => _signers.TryGetValue(signer, out var known)
            && Point.Of(part) == known.Nonce + ChallengeOf(signer) * publicShare;

    /// <summary>The signature, of 64 bytes.</summary>
    public byte[] Join(IEnumerable<Scalar> parts) => [.. _nonce.ToArray(), .. Scalar.Sum(parts).ToArray()];

    Scalar ChallengeOf(ushort signer) => _challenge * Polynomial.Weight(signer, _signers.Keys);

    static Scalar Challenge(Point nonce, Point key, ReadOnlySpan<byte> message)
        => Scalar.Hash([.. Suite, .. "chal"u8, .. nonce.ToArray(), .. key.ToArray(), .. message]);
}
