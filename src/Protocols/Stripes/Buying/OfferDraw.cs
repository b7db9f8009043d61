using System.Buffers.Binary;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Chooses offers by randomized systematic sampling (Madow; Goodman and Kish). An offer's chance of being in
/// the sample is proportional to its bond, up to certainty, so dividing a bond among many keys gains nothing unless the
/// whole bond would be drawn for certain. Successive weighted draws lack this property.</summary>
static class OfferDraw
{
    /// <summary>Twice the median <see cref="StorageOffer.ComparedPrice"/> by bond; zero without offers.</summary>
    public static ulong PriceMax(IEnumerable<StorageOffer> offers)
        => PriceMax(offers, static offer => offer.ComparedPrice);

    public static ulong PriceMax(IEnumerable<StorageOffer> offers, Func<StorageOffer, ulong> priceOf)
    {
        var byPrice = offers.Where(static offer => !offer.IsLeaving).OrderBy(priceOf).ToList();
        var left = byPrice.Sum(static offer => (double)offer.Bond) / 2;
        var median = byPrice.Find(offer => (left -= (double)offer.Bond) < 0) is { } middle ? priceOf(middle) : 0;
        return ulong.CreateSaturating((UInt128)median * 2);
    }

    /// <summary>The lowest price that admits so many of the offers, or all. Without it, one large seller who asks
    /// nothing would shut out the others that a stripe or a job needs.</summary>
    public static ulong PriceOfEnough(
        IEnumerable<StorageOffer> offers, int count, Func<StorageOffer, ulong>? priceOf = null)
        => offers.Where(static offer => !offer.IsLeaving).Select(priceOf ?? (static offer => offer.ComparedPrice))
            .Order().Take(count).LastOrDefault();

    /// <summary>Draws distinct offers, or all that are left, in random order.</summary>
    /// <param name="offers">All acceptable offers, including those of the present holders.</param>
    /// <param name="present">The keys of holders that the account keeps.</param>
    public static StorageOffer[] Draw(
        IReadOnlyList<StorageOffer> offers, IReadOnlySet<Bytes32> present, int count, Entropy random)
    {
        if (count <= 0)
            return [];
        var kept = offers.Count(offer => present.Contains(offer.Holder));
        var chances = Inclusion([.. offers.Select(static offer => (double)offer.Bond)], kept + count);
        var others = offers.Zip(chances).Where(pair => !present.Contains(pair.First.Holder)).ToArray();
        // Large bonds are more often present already. Without this, replacements would drift towards small ones.
        var share = (double)kept / (kept + count);
        var weights = Array.ConvertAll(others, pair => pair.Second / (1 - (share * pair.Second)));
        return [.. Sample(Inclusion(weights, count), random).Take(count).Select(index => others[index].First)];
    }

    /// <summary>Probabilities that sum to the count and are proportional to positive weights, but at most 1.</summary>
    public static double[] Inclusion(double[] weights, int count)
    {
        if (count >= weights.Length)
            return Array.ConvertAll(weights, static _ => 1.0);
        for (var (scale, certain) = (0.0, -1); ;)
        {
            var rest = Array.FindAll(weights, weight => weight * scale < 1);
            if (weights.Length - rest.Length == certain)
                return Array.ConvertAll(weights, weight => Math.Min(1, weight * scale));
            certain = weights.Length - rest.Length;
            scale = Math.Max(scale, (count - certain) / rest.Sum());
        }
    }

    /// <summary>Lays the chances end to end in random order, and takes those at a random point and at each whole step
    /// from it.</summary>
    static IEnumerable<int> Sample(double[] chances, Entropy random)
    {
        var bytes = random(sizeof(uint) * (chances.Length + 1));
        var position = (NumberAt(chances.Length) + 0.5) / (1L << 32);
        foreach (var index in Enumerable.Range(0, chances.Length).OrderBy(NumberAt))
        {
            if ((position += chances[index]) < 1)
                continue;
            position--;
            yield return index;
        }

        uint NumberAt(int at) => BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(sizeof(uint) * at));
    }
}
