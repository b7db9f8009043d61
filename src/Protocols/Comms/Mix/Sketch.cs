namespace QuilActors.Protocols.Comms.Mix;

enum SketchVerdict
{
    Sound,

    /// <summary>The mixers' shares are consistent, but the dealing is invalid.</summary>
    Unsound,

    /// <summary>The shares fit no polynomial: the dealer lied, or a mixer about what it got.</summary>
    Disputed,
}

/// <summary>A zero-knowledge check of a dealing. Four opened values show that matrices and masks have degree t; that
/// each row v is a unit vector, as (r.v)^2 = (r*r).v for a random r; that rows and columns sum to 1; and that the zeros
/// are zero. Sums alone would accept [[2,-1],[-1,2]], which tags messages.</summary>
static class Sketch
{
    public const int Repetitions = 2;
    public const int Elements = Repetitions * Checks;

    const int Checks = 4;
    const int Degrees = 0, Units = 1, Sums = 2, Zeros = 3;

    /// <summary>One mixer's shares of the values.</summary>
    /// <param name="coin">Unknown until all shares were dealt.</param>
    public static ulong[] Of(MixRules rules, IEnumerable<LayerShares> layers, ReadOnlyMemory<byte> coin)
    {
        var (sketch, chance, count) = (new ulong[Elements], new SeedStream(coin), rules.BatchElements);
        Span<ulong> terms = stackalloc ulong[Checks];
        foreach (var layer in layers)
        {
            for (var repetition = 0; repetition < Repetitions; repetition++)
            {
                terms[Degrees] = F61.Add(layer.Masks[count + repetition], F61.Add(
                    new Fingerprint(chance).Of(layer.Matrices),
                    new Fingerprint(chance).Of(layer.Masks.AsSpan(0, count))));
                terms[Units] = F61.Add(layer.SquareZeros[repetition], OfUnits(rules.Side, layer.Matrices, chance));
                // No mask: t shares and the known value fix this polynomial anyway.
                terms[Sums] = OfSums(rules.Side, layer.Matrices, chance);
                terms[Zeros] = F61.Add(
                    layer.Zeros[count + repetition], new Fingerprint(chance).Of(layer.Zeros.AsSpan(0, count)));
                F61.AddTo(sketch.AsSpan(repetition * Checks, Checks), terms);
            }
        }
        return sketch;
    }

    /// <param name="sketches">All mixers' sketches, by mixer index.</param>
    public static SketchVerdict Judge(MixRules rules, ulong[][] sketches)
    {
        int[] places = [.. Enumerable.Range(0, sketches.Length)];
        var verdict = SketchVerdict.Sound;
        for (var value = 0; value < Elements; value++)
        {
            var check = value % Checks;
            var degree = check switch { Units => 2 * rules.LiarsMax, Zeros => rules.LayerDegree, _ => rules.LiarsMax };
            ulong[] shares = [.. sketches.Select(sketch => sketch[value])];
            var fits = Shamir.Fit(places, shares, degree);
            if (fits && (check == Degrees || Shamir.At(places[..(degree + 1)], shares, Shamir.Secret) == 0))
                continue;
            if (fits && places.Length > degree + rules.LiarsMax)
                return SketchVerdict.Unsound;
            verdict = SketchVerdict.Disputed;
        }
        return verdict;
    }

    static ulong OfUnits(int side, ulong[] matrices, SeedStream chance)
    {
        var r = chance.Elements(side);
        var squares = Array.ConvertAll(r, static one => F61.Multiply(one, one));
        var weights = chance.Elements(side * side);
        var sum = 0UL;
        for (var row = 0; row < weights.Length; row++)
        {
            var v = matrices.AsSpan(row * side, side);
            var picked = F61.Dot(r, v);
            var excess = F61.Subtract(F61.Multiply(picked, picked), F61.Dot(squares, v));
            sum = F61.Add(sum, F61.Multiply(weights[row], excess));
        }
        return sum;
    }

    static ulong OfSums(int side, ulong[] matrices, SeedStream chance)
    {
        var rows = side * side;
        ulong[] ones = [.. Enumerable.Repeat(1UL, side)];
        // Each row sum minus one, then each column sum minus one.
        ulong[] excess = [.. Enumerable.Repeat(F61.P - 1, 2 * rows)];
        for (var row = 0; row < rows; row++)
        {
            var v = matrices.AsSpan(row * side, side);
            excess[row] = F61.Add(excess[row], F61.Dot(ones, v));
            F61.AddTo(excess.AsSpan(rows + row - row % side, side), v);
        }
        return F61.Dot(excess, chance.Elements(excess.Length));
    }
}
