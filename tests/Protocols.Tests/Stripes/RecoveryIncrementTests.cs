using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class RecoveryIncrementTests
{
    readonly Stack<byte[]> _stored = [];

    [Fact]
    public void Each_point_reads_as_its_export_while_items_come_go_and_return()
    {
        var random = new Random(1);
        for (var point = 0; point < 20; point++)
        {
            var items = Enumerable.Range(0, 40).Select(_ => random.Next(50)).ToList();
            Extend(items);
            Assert.Equal(SegmentOf(items).Digests().Distinct().Order(),
                Read().SelectMany(segment => segment.Digests()).Distinct().Order());
        }
    }

    [Fact]
    public void Removals_add_up_until_a_full_point_is_due()
    {
        Extend(Enumerable.Range(0, 100));
        Assert.True(Extend(Enumerable.Range(20, 100)).IsWorthwhile);
        Assert.False(Extend(Enumerable.Range(40, 100)).IsWorthwhile);
    }

    [Fact]
    public void The_digest_that_stored_removals_name_does_not_change()
        => Assert.Equal("25aedaa03b114c25cff3563aaa1d699d",
            $"{new RecoverySegment { Omitted = { "a" } }.Digests().Single():x32}");

    [Fact]
    public void A_long_chain_or_an_ambiguous_pin_is_not_extended()
    {
        var pin = new StoragePin(default, 47, Completed: new(1), Base: 1);
        Assert.Equal(pin, RecoveryPins.ToExtend([pin], 47, 48));
        Assert.Null(RecoveryPins.ToExtend([pin], 47, 49));
        Assert.Null(RecoveryPins.ToExtend([pin, pin with { Base = null }], 47, 48));
    }

    static RecoverySegment SegmentOf(IEnumerable<int> items)
    {
        var segment = new RecoverySegment();
        segment.Rows.AddRange(items.Select(item => new Row($"row/{item}", new byte[1])));
        segment.Omitted.AddRange(items.Select(item => $"docs/{item}"));
        return segment;
    }

    RecoveryIncrement Extend(IEnumerable<int> items)
    {
        var increment = new RecoveryIncrement([.. Read().SelectMany(segment => segment.Digests())],
            Read().Sum(segment => segment.Removed.Count), segmentBytes: 100);
        increment.Add(SegmentOf([1, 999]));
        increment.Restart();
        var added = items.Chunk(7).Select(SegmentOf).Select(increment.Add).OfType<RecoverySegment>();
        foreach (var segment in added.Concat(increment.End()))
            _stored.Push(Fields.Join(segment.Write));
        return increment;
    }

    List<RecoverySegment> Read()
    {
        var segments = _stored.Select(bytes => Fields.Split(bytes, RecoverySegment.Read)).ToList();
        segments.ForEach(new SegmentRemovals().Apply);
        return segments;
    }
}
