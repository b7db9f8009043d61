using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups.Threshold;

/// <summary>Shamir's sharing: the secret is the value at 0, a member's share the value at its index.</summary>
sealed class Polynomial(IReadOnlyList<Scalar> coefficients)
{
    /// <param name="threshold">The number of shares needed to recover the secret.</param>
    public static Polynomial Draw(Scalar secret, int threshold, Entropy entropy)
        => new([secret, .. Enumerable.Range(1, threshold - 1).Select(_ => Scalar.Draw(entropy))]);

    /// <summary>The Lagrange coefficient of one of these distinct indices, evaluated at the given point.</summary>
    public static Scalar Weight(ushort index, IEnumerable<ushort> indices, ushort at = 0)
    {
        var (above, below) = (Scalar.Of(1), Scalar.Of(1));
        foreach (var other in indices.Where(other => other != index).Select(Scalar.Of))
            (above, below) = (above * (Scalar.Of(at) - other), below * (Scalar.Of(index) - other));
        return above / below;
    }

    public Scalar At(ushort index)
    {
        var place = Scalar.Of(index);
        return coefficients.Reverse().Aggregate((value, next) => place * value + next);
    }

    public PublicPolynomial Commit() => new([.. coefficients.Select(Point.Of)]);

    internal static Polynomial Read(ref CanonicalReader reader) => new(reader.PerMember(Scalar.Read));

    internal void Write(CanonicalWriter writer) => writer.Each(coefficients, static (w, one) => one.Write(w));
}

/// <summary>Feldman's commitment to a <see cref="Polynomial"/>, by which each share can be checked.</summary>
sealed class PublicPolynomial(IReadOnlyList<Point> coefficients)
{
    readonly IReadOnlyList<Point> _coefficients = coefficients;

    public int Threshold => _coefficients.Count;

    /// <summary>The public key of the secret.</summary>
    public Point Key => _coefficients[0];

    public Point At(ushort index)
    {
        var place = Scalar.Of(index);
        return _coefficients.Reverse().Aggregate((value, next) => place * value + next);
    }

    public bool HasShare(ushort index, Scalar share) => Point.Of(share) == At(index);

    /// <param name="other">Must have the same threshold.</param>
    public PublicPolynomial Plus(PublicPolynomial other)
        => new([.. _coefficients.Zip(other._coefficients, static (a, b) => a + b)]);

    internal static PublicPolynomial Read(ref CanonicalReader reader)
    {
        var points = reader.PerMember(Point.Read);
        if (points.Length == 0)
            reader.Fail();
        return new(points);
    }

    internal void Write(CanonicalWriter writer) => writer.Each(_coefficients, static (w, one) => one.Write(w));
}
