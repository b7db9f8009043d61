using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class PieceListTests
{
    readonly SeededBytes _bytes = new(1);

    [Fact]
    public void The_root_depends_on_the_content_and_not_on_the_history()
    {
        var (list, model, roots) = (PieceList.Empty, new List<PieceEntry>(), new HashSet<Bytes32>());
        for (var round = 0; round < 40; round++)
        {
            var (added, dropped) = (Pieces(round < 20 ? 50 : 1), model.Take(round < 20 ? 10 : 45).ToList());
            list = list.With(new(added, [.. dropped.Select(piece => piece.Root)]));
            model = [.. model.Except(dropped), .. added];

            Assert.Equal(model.OrderBy(piece => piece.Root), list);
            Assert.Equal(PieceList.Empty.With(new(model, [])).Root, list.Root);
            Assert.Equal(model.Sum(piece => (long)piece.Length), list.Bytes);
            Assert.All(model, piece => Assert.Equal(piece.Length, list.LengthOf(piece.Root)));
            Assert.All(dropped, piece => Assert.Null(list.LengthOf(piece.Root)));
            Assert.True(roots.Add(list.Root));
        }
    }

    [Fact]
    public void Pages_and_chunk_numbers_follow_the_order_of_roots()
    {
        var list = PieceList.Empty.With(new(Pieces(300), []));
        foreach (var (root, _) in list.Concat(Pieces(20)))
            Assert.Equal(list.Where(piece => piece.Root > root), list.After(root));
        Assert.Equal(list.SelectMany(piece => Enumerable.Range(0, (int)piece.Chunks).Select(i => (piece, (uint)i))),
            Enumerable.Range(0, (int)list.Chunks).Select(chunk => list.Locate(chunk)));
    }

    [Fact]
    public void A_change_copies_one_path_and_leaves_the_old_list_intact()
    {
        var (list, change) = (PieceList.Empty.With(new(Pieces(100_000), [])), new PieceChanges(Pieces(1), []));
        var before = GC.GetAllocatedBytesForCurrentThread();
        var next = list.With(change);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 64 << 10);
        Assert.Equal((100_000, 100_001), (list.Count, next.Count));
        Assert.Null(list.LengthOf(change.Added[0].Root));
    }

    PieceEntry[] Pieces(int count)
        => [.. Enumerable.Range(0, count).Select(i => new PieceEntry(new(_bytes.Next(32)), 1 + i * 37 % 3_000))];
}
