using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class HolderScrubTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(1_025)]
    [InlineData(128 << 10)]
    [InlineData((128 << 10) + 1)]
    [InlineData(300_000)]
    [InlineData(ErasureCode.PieceBytesMax)]
    [Trait("wrong-bit", "Pieces")]
    public void Chunks_at_segment_boundaries_are_proved_and_damage_elsewhere_in_the_piece_is_found(int length)
    {
        var (disk, bytes) = (new MemoryHolderDisk(), new SeededBytes(1).Next(length));
        var piece = new PieceEntry(StripeCodec.RootOf(bytes), length);
        var scrub = new HolderCore(new HolderOptions(default, new byte[32]), disk).Scrub;
        Assert.Null(scrub.Prove(piece, 0));

        disk.Write(piece.Root, bytes);
        uint[] chunks = [0, 127, 128, piece.Chunks - 1];
        Assert.All(chunks.Where(chunk => chunk < piece.Chunks),
            chunk => Assert.True(scrub.Prove(piece, chunk)?.Proves(piece, chunk)));

        disk.Pieces[piece.Root][^1] ^= 1;
        Assert.Null(scrub.Prove(piece, 0));
    }
}
