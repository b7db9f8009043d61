using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class OpSequenceTests
{
    static readonly Op[] Ops = [.. Enumerable.Range(0, 1_000).Select(static i => Op.Cover(
        new SetValue(Samples.V((byte)(i % 7)), 0, Bytes32.Zero, Value.OfText(new string('x', i % 50))),
        (ulong)i, Bytes32.Zero))];

    [Theory]
    [InlineData(1)]
    [InlineData(1_000)]
    [InlineData(30_000)]
    public void Pages_of_a_past_are_no_longer_than_allowed_and_together_the_whole(int bytesMax)
    {
        var atoms = AtomMap.Empty().With(Samples.Random(new Random(1), 400));
        var told = new SnapshotPages(new ShardSnapshot([], 0, default, OpSequence.Of([])), atoms);
        var pages = new List<OpSequence>();
        while (told.HasMore)
            pages.Add(told.Next(bytesMax).Ops);
        Assert.All(pages, page => Assert.True(page.Count == 1 || (page.Count > 1 && page.Length <= bytesMax)));
        Assert.Equal(atoms.All().SelectMany(static atom => atom.Ops).Select(static op => op.Hash),
            pages.SelectMany(page => page.Select(static op => op.Hash)));
        Assert.Equal(pages.Sum(static page => page.Count), (int)told.Told);
    }

    [Fact]
    public void Bytes_that_are_cut_or_too_many_are_no_ops()
    {
        var bytes = OpSequence.Of(Ops).Bytes.ToArray();
        Assert.Equal(Ops.Length, OpSequence.Read(bytes, Ops.Length)!.Count);
        Assert.Null(OpSequence.Read(bytes.AsMemory(1), Ops.Length));
        Assert.Null(OpSequence.Read(bytes.AsMemory(0, bytes.Length - 1), Ops.Length));
        Assert.Null(OpSequence.Read(bytes, Ops.Length - 1));
        Assert.Null(OpSequence.Read(bytes, Ops.Length + 1));
    }
}
