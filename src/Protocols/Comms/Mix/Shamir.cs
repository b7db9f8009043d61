namespace QuilActors.Protocols.Comms.Mix;

/// <summary>Shamir sharing over <see cref="F61"/>. The secret is the value at 0, and mixer i's share that at i +
/// 1.</summary>
static class Shamir
{
    /// <summary>The pseudo-index whose share is the secret.</summary>
    public const int Secret = -1;

    /// <summary>The Lagrange coefficients that interpolate one index's share from those of others.</summary>
    public static ulong[] Weights(ReadOnlySpan<int> places, int at)
    {
        var weights = new ulong[places.Length];
        for (var i = 0; i < places.Length; i++)
        {
            var (above, below) = (1UL, 1UL);
            foreach (var other in places)
            {
                if (other == places[i])
                    continue;
                above = F61.Multiply(above, Distance(at, other));
                below = F61.Multiply(below, Distance(places[i], other));
            }
            weights[i] = F61.Multiply(above, F61.Invert(below));
        }
        return weights;
    }

    /// <summary>A value of the polynomial through the shares of <paramref name="basis"/>.</summary>
    /// <param name="shares">By mixer index.</param>
    public static ulong At(int[] basis, ulong[] shares, int at)
        => F61.Dot(Weights(basis, at), [.. basis.Select(place => shares[place])]);

    /// <summary>Whether the shares of these places lie on one polynomial of that degree.</summary>
    public static bool Fit(int[] places, ulong[] shares, int degree)
        => places.Skip(degree + 1).All(place => At(places[..(degree + 1)], shares, place) == shares[place]);

    static ulong Distance(int to, int from) => F61.Subtract((ulong)(to + 1), (ulong)(from + 1));
}
