using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class FlushPolicyTests
{
    const long LooseMax = 1 << 20, Write = 16 << 10;

    readonly FlushPolicy _pace = new(LooseMax);
    readonly object _work = new();

    [Fact]
    public void Files_are_written_one_after_the_other_when_enough_waits()
    {
        _pace.Add(LooseMax - 1);
        Assert.False(_pace.IsDue);
        _pace.Add(1);
        Assert.Equal((true, TimeSpan.Zero), (_pace.IsDue, _pace.PauseAfter(Write)));
        _pace.Begin(_work);
        Assert.Equal(TimeSpan.Zero, _pace.PauseAfter(Write));
        _pace.Add(LooseMax);
        Assert.Equal((false, false), (_pace.IsDue, _pace.IsOverrun));
        _pace.Add(FlushPolicy.OverrunBytes);
        Assert.Equal((false, true), (_pace.IsDue, _pace.IsOverrun));
        Assert.Equal((false, true), (_pace.TryEnd(new object()), _pace.IsOverrun));
        Assert.True(_pace.TryEnd(_work));
        Assert.Equal((true, false, TimeSpan.Zero), (_pace.IsDue, _pace.IsOverrun, _pace.PauseAfter(Write)));
    }

    [Fact]
    public void A_merge_of_a_minute_leaves_at_most_three_times_as_much_in_memory_and_no_write_waits_long()
    {
        _pace.Begin(_work);
        var (spent, loose) = (TimeSpan.Zero, 0L);
        while (spent < TimeSpan.FromMinutes(1) && loose < 100 * LooseMax)
        {
            _pace.Add(Write);
            var pause = _pace.PauseAfter(Write);
            Assert.InRange(pause, TimeSpan.Zero, TimeSpan.FromSeconds(1));
            (spent, loose) = (spent + pause, loose + Write);
        }
        Assert.InRange(loose, LooseMax, 3 * LooseMax);
    }
}
