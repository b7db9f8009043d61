using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>What the chain keeps of a <see cref="DealManifest"/>. The default value is the empty list.</summary>
readonly record struct DealContent(ulong Revision, Bytes32 ListRoot, long Chunks, ulong Bytes)
{
    public static DealContent Of(DealManifest manifest)
        => new(manifest.Revision, manifest.ListRoot, manifest.Chunks, (ulong)manifest.Bytes);

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Revision);
        writer.B32(ListRoot);
        writer.I64(Chunks);
        writer.U64(Bytes);
    }

    public static DealContent Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.B32(), reader.I64(), reader.U64());
}

/// <summary>What a deal has accrued in one period.</summary>
/// <param name="ByteFrames">The billed bytes, summed over the frames.</param>
/// <param name="EmissionUnits">Its share of the pool.</param>
readonly record struct DealAccrual(UInt128 ByteFrames, UInt128 EmissionUnits)
{
    public bool IsEmpty => ByteFrames == 0 && EmissionUnits == 0;

    public void Write(CanonicalWriter writer)
    {
        writer.U128(ByteFrames);
        writer.U128(EmissionUnits);
    }

    public static DealAccrual Read(ref CanonicalReader reader) => new(reader.U128(), reader.U128());
}

/// <summary>The challenge that closes a period of a deal. Its answer collects that period's pay. It fixes the piece
/// list, because a holder that could choose among lists would get several samples to choose from.</summary>
/// <param name="Frame">The last frame that it pays for.</param>
sealed record DealChallenge(ulong Frame, Bytes32 Seed, DealContent Content, DealAccrual Pay, bool IsAnswered)
{
    public const int Samples = 4;

    static readonly TaggedHash SeedTag = new("qa/deal"), SampleTag = new("qa/deal/sample");

    /// <summary>On an open chain, a challenge gets its seed some time after it has fixed the list.</summary>
    public bool AwaitsSeed => Seed.IsZero;

    public static Bytes32 SeedOf(Bytes32 selector, Bytes32 dealKey) => SeedTag.Of(output =>
    {
        var writer = new CanonicalWriter(output);
        writer.B32(selector);
        writer.B32(dealKey);
    });

    /// <summary>The sampled chunks of the whole list. They are independent, and may repeat.</summary>
    public long[] Chunks() => [.. Enumerable.Range(0, Samples).Select(Sample)];

    /// <summary>Builds the answer; null if a sampled piece is missing or damaged.</summary>
    /// <param name="pieces">The list that <see cref="Content"/> names.</param>
    /// <param name="open">Proves one chunk of a piece, or returns null.</param>
    public ProveDeal? Answer(Bytes32 account, PieceList pieces, Func<PieceEntry, uint, PieceProof?> open)
    {
        Invariant.Require(pieces.Root == Content.ListRoot, "a challenge is answered from the list that it names");
        var samples = new List<DealSample>(Samples);
        foreach (var index in Chunks())
        {
            var (piece, chunk) = pieces.Locate(index);
            if (open(piece, chunk) is not { } proof || !proof.Proves(piece, chunk))
                return null;
            samples.Add(new DealSample(pieces.PathTo(index), proof));
        }
        return new ProveDeal(account, Seed, samples);
    }

    public bool IsProvedBy(IReadOnlyList<DealSample> samples) => !AwaitsSeed && samples.Count == Samples
        && samples.Zip(Chunks()).All(pair => pair.First.Proves(Content, pair.Second));

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Frame);
        writer.B32(Seed);
        Content.Write(writer);
        Pay.Write(writer);
        writer.Flag(IsAnswered);
    }

    public static DealChallenge Read(ref CanonicalReader reader)
    {
        var challenge = new DealChallenge(
            reader.U64(), reader.B32(), DealContent.Read(ref reader), DealAccrual.Read(ref reader), reader.Flag());
        if (challenge.Content.Chunks <= 0)
            reader.Fail();
        return challenge;
    }

    long Sample(int number)
    {
        byte[] input = [.. Seed.ToArray(), (byte)number];
        return (long)(SampleTag.Of(input).Prefix % (ulong)Content.Chunks);
    }
}

/// <summary>One sampled chunk, with its paths to the piece's root and to the list's root.</summary>
sealed record DealSample(PiecePath Path, PieceProof Proof)
{
    public bool Proves(DealContent list, long chunk)
        => Path.Locate(list, chunk) is { } found && Proof.Proves(found.Piece, found.Chunk);
}
