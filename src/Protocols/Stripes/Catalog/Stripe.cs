using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The end of a stripe's use. Its pieces stay while a pin up to this number exists.</summary>
readonly record struct StripeRetirement(ulong Pin, Instant At);

/// <summary>Blocks that were joined and erasure-coded. The parameters are immutable; the rest are registers.</summary>
/// <param name="Id">Random and used once. It is also the address of the stripe's vertex.</param>
/// <param name="Order">Above that of every stripe that its writer knew; 0 for a part of a recovery point.</param>
/// <param name="Roots">The names of the pieces.</param>
/// <param name="Blocks">In the order in which they were joined.</param>
sealed record Stripe(
    Bytes32 Id, ulong Order, int K, int PieceLength, IReadOnlyList<Bytes32> Roots, IReadOnlyList<BlobRef> Blocks)
{
    public const int BlocksMax = 1024;

    const byte Version = 1;

    /// <summary>The key of each piece's holder; null until the pieces are confirmed.</summary>
    public IReadOnlyList<Bytes32>? Holders { get; init; }

    public StripeRetirement? Retired { get; init; }

    public ErasureCode Code => new(K, Roots.Count);

    /// <summary>Whether it is confirmed and not retired. Only such a stripe supersedes lower ones.</summary>
    public bool IsLiving => Holders is not null && Retired is null;

    /// <summary>A total order of all stripes.</summary>
    public (ulong Order, Bytes32 Id) Rank => (Order, Id);

    /// <summary>The size of all blocks, including deleted ones.</summary>
    public long Bytes => Blocks.Sum(static block => (long)block.Size);

    /// <summary>Where a block is in the joined data; null if it is not listed.</summary>
    public (int Start, int Length)? Locate(Bytes32 hash)
    {
        var start = 0;
        foreach (var block in Blocks)
        {
            if (block.Hash == hash)
                return (start, (int)block.Size);
            start += (int)block.Size;
        }
        return null;
    }

    /// <summary>Whether the holders that are up have k pieces, or else the data pieces with this block.</summary>
    public bool CanSupply(Bytes32 block, Func<Bytes32, bool> isUp)
        => Holders is { } holders && Locate(block) is var (start, length) && (holders.Count(isUp) >= K
            || StripeCodec.RangesOf(PieceLength, start, length).All(range => isUp(holders[range.Piece])));

    /// <summary>Writes the id, the body and the registers.</summary>
    public void Write(CanonicalWriter writer)
    {
        writer.B32(Id);
        WriteBody(writer);
        WriteKeys(writer, Holders ?? []);
        writer.Flag(Retired is not null);
        if (Retired is { } retired)
            WriteRetirement(writer, retired);
    }

    /// <summary>Reads the output of <see cref="Write"/>; anything else fails the reader.</summary>
    public static Stripe Read(ref CanonicalReader reader)
    {
        var stripe = ReadBody(ref reader, reader.B32());
        var holders = ReadKeys(ref reader);
        if (holders.Length != 0 && holders.Length != stripe.Roots.Count)
            reader.Fail();
        return stripe with
        {
            Holders = holders.Length == 0 ? null : holders,
            Retired = reader.Flag() ? ReadRetirement(ref reader) : null,
        };
    }

    public void WriteBody(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.U64(Order);
        writer.U8((byte)K);
        writer.U32((uint)PieceLength);
        WriteKeys(writer, Roots);
        writer.Count(Blocks.Count);
        foreach (var block in Blocks)
        {
            writer.B32(block.Hash);
            writer.U32(block.Size);
        }
    }

    public static Stripe ReadBody(ref CanonicalReader reader, Bytes32 id)
    {
        var version = reader.U8();
        var stripe = new Stripe(id, reader.U64(), reader.U8(), (int)Math.Min(reader.U32(), int.MaxValue),
            ReadKeys(ref reader),
            reader.List(BlocksMax, Bytes32.Length + 4, static (ref r) => new BlobRef(r.B32(), r.U32())));
        if (reader.Failed || version != Version || !stripe.Code.IsValid
            || stripe.PieceLength is < 1 or > ErasureCode.PieceBytesMax || stripe.Bytes > stripe.K * stripe.PieceLength)
            reader.Fail();
        return stripe;
    }

    public static void WriteKeys(CanonicalWriter writer, IReadOnlyList<Bytes32> keys)
    {
        writer.Count(keys.Count);
        foreach (var key in keys)
            writer.B32(key);
    }

    public static Bytes32[] ReadKeys(ref CanonicalReader reader)
        => reader.List(ErasureCode.PiecesMax, Bytes32.Length, static (ref r) => r.B32());

    public static void WriteRetirement(CanonicalWriter writer, StripeRetirement retired)
    {
        writer.U64(retired.Pin);
        writer.I64(retired.At.Ticks);
    }

    public static StripeRetirement ReadRetirement(ref CanonicalReader reader)
        => new(reader.U64(), new Instant(reader.I64()));
}
