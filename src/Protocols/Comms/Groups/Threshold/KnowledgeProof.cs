using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups.Threshold;

/// <summary>A Schnorr proof of knowledge of a discrete logarithm, bound to a context.</summary>
sealed record KnowledgeProof(Point Nonce, Scalar Response)
{
    public static KnowledgeProof Of(Scalar secret, ReadOnlySpan<byte> context, Entropy entropy)
    {
        var drawn = Scalar.Draw(entropy);
        var nonce = Point.Of(drawn);
        return new(nonce, drawn + Challenge(context, Point.Of(secret), nonce) * secret);
    }

    public static KnowledgeProof Read(ref CanonicalReader reader)
        => new(Point.Read(ref reader), Scalar.Read(ref reader));

    public bool Proves(Point key, ReadOnlySpan<byte> context)
        => !key.IsNeutral && Point.Of(Response) == Nonce + Challenge(context, key, Nonce) * key;

    public void Write(CanonicalWriter writer)
    {
        Nonce.Write(writer);
        Response.Write(writer);
    }

    static Scalar Challenge(ReadOnlySpan<byte> context, Point key, Point nonce)
        => Scalar.Hash([.. context, .. key.ToArray(), .. nonce.ToArray()]);
}
