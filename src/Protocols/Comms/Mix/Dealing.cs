using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>One mixer's shares of what is dealt for one layer.</summary>
/// <param name="Matrices">A permutation matrix for each block, by rows.</param>
/// <param name="Masks">The masks of the layer's input, then one for each repetition of the sketch.</param>
/// <param name="Zeros">Sharings of zero with the degree of the layer's output, then one per repetition.</param>
/// <param name="SquareZeros">Sharings of zero with degree 2t, one per repetition.</param>
sealed record LayerShares(ulong[] Matrices, ulong[] Masks, ulong[] Zeros, ulong[] SquareZeros)
{
    public void Wipe()
    {
        foreach (var shares in (ulong[][])[Matrices, Masks, Zeros, SquareZeros])
            F61.Wipe(shares);
    }
}

/// <summary>Secret-shares permutations, masks and zeros. A polynomial's free shares are derived from per-mixer seeds
/// instead of being sent. The whole dealing derives from one seed, which a dealer can reveal to prove it was
/// honest.</summary>
static class Dealing
{
    /// <summary>What each mixer is sent for a layer.</summary>
    public static byte[][] Deal(MixRules rules, int mixers, ReadOnlyMemory<byte> seed, int layer)
    {
        var chance = new SeedStream(seed, layer);
        var targets = Permutations(rules.Side, chance);
        var matrices = new ulong[rules.Slots * rules.Side];
        for (var slot = 0; slot < targets.Length; slot++)
            matrices[targets[slot] * rules.Side + slot % rules.Side] = 1;
        var parts = Share(rules, mixers, matrices, chance);
        Array.Clear(targets);
        F61.Wipe(matrices);
        return parts;
    }

    /// <summary>A Fisher-Yates shuffle of the slots within each block. The modulo bias is at most 2^-55.</summary>
    public static int[] Permutations(int side, SeedStream chance)
    {
        var draws = chance.Elements(side * side);
        var targets = new int[draws.Length];
        for (var slot = 0; slot < targets.Length; slot++)
        {
            var other = slot - (int)(draws[slot] % (ulong)(slot % side + 1));
            targets[slot] = targets[other];
            targets[other] = slot;
        }
        F61.Wipe(draws);
        return targets;
    }

    public static byte[][] Share(MixRules rules, int mixers, ulong[] matrices, SeedStream chance)
    {
        var sections = SectionsOf(rules);
        var parts = new byte[mixers][];
        for (var place = 0; place < mixers; place++)
        {
            parts[place] = new byte[SeedStream.SeedBytes + SentElements(sections, place) * sizeof(ulong)];
            var seed = chance.Seed();
            seed.CopyTo(parts[place], 0);
            CryptographicOperations.ZeroMemory(seed);
        }
        foreach (var (lane, section) in sections.Index())
        {
            int[] seeded = [.. Enumerable.Range(0, section.Seeded)];
            ulong[][] drawn = [.. seeded.Select(place => Draw(parts[place], lane, section))];
            for (var place = section.Seeded; place < mixers; place++)
            {
                var shares = MemoryMarshal.Cast<byte, ulong>(parts[place].AsSpan(SeedStream.SeedBytes))
                    .Slice(SentElements(sections[..lane], place), section.Elements);
                var weights = Shamir.Weights(section.Of == Secret.Mask ? seeded : [.. seeded, Shamir.Secret], place);
                foreach (var known in seeded)
                    F61.AddTo(shares, drawn[known], weights[known]);
                if (section.Of == Secret.Matrices)
                    F61.AddTo(shares, matrices, weights[^1]);
            }
            Array.ForEach(drawn, static shares => F61.Wipe(shares));
        }
        return parts;
    }

    /// <summary>Null if the part is malformed for the mixer at this index.</summary>
    public static LayerShares? Read(MixRules rules, int place, ReadOnlyMemory<byte> part)
    {
        var sections = SectionsOf(rules);
        if (part.Length < SeedStream.SeedBytes
            || !F61.AreElements(part.Span[SeedStream.SeedBytes..], SentElements(sections, place)))
            return null;
        return new LayerShares(SharesOf(0), SharesOf(1), SharesOf(2), SharesOf(3));

        ulong[] SharesOf(int lane) => place < sections[lane].Seeded ? Draw(part, lane, sections[lane])
            : F61.Elements(part.Span[SeedStream.SeedBytes..])
                .Slice(SentElements(sections[..lane], place), sections[lane].Elements).ToArray();
    }

    /// <summary>The digests of all parts, by layer and then by place.</summary>
    public static byte[] CommitmentOf(byte[][][] layers)
        => [.. layers.SelectMany(static parts => parts).SelectMany(static part => Letter.DigestOf(part).ToArray())];

    static Section[] SectionsOf(MixRules rules) =>
    [
        new(Secret.Matrices, rules.Slots * rules.Side, rules.LiarsMax),
        new(Secret.Mask, rules.BatchElements + Sketch.Repetitions, rules.LiarsMax),
        new(Secret.Zero, rules.BatchElements + Sketch.Repetitions, rules.LayerDegree),
        new(Secret.Zero, Sketch.Repetitions, 2 * rules.LiarsMax),
    ];

    static int SentElements(Section[] sections, int place)
        => sections.Where(section => place >= section.Seeded).Sum(static section => section.Elements);

    static ulong[] Draw(ReadOnlyMemory<byte> part, int lane, Section section)
        => new SeedStream(part[..SeedStream.SeedBytes], lane).Elements(section.Elements);

    enum Secret
    {
        Matrices,
        Mask,
        Zero,
    }

    sealed record Section(Secret Of, int Elements, int Degree)
    {
        public int Seeded => Of == Secret.Mask ? Degree + 1 : Degree;
    }
}
