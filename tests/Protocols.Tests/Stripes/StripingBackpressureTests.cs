using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class StripingBackpressureTests
{
    static readonly StorageStatusView Striping = new() { Code = "2/3", Steward = "n1", UnstripedBytes = 1 << 30 };

    readonly StripingBackpressure _rule = new();

    [Fact]
    public void Blocks_wait_for_as_long_as_striping_advances()
    {
        Assert.All(Enumerable.Range(0, 61), minute
            => Assert.True(_rule.ShouldWait(Striping with { StripedBytes = minute / 4 }, new TimeSpan(0, minute, 0))));
        Assert.False(_rule.ShouldWait(Striping, TimeSpan.FromHours(1) + StripingBackpressure.StalledMax));
    }

    [Fact]
    public void Full_holders_end_the_wait_until_space_is_freed_again()
    {
        var full = Striping with { Work = [new(StorageWorkKind.Stripe, null, 0, 1, "1 more holder")] };
        Assert.True(_rule.ShouldWait(full, TimeSpan.Zero));
        Assert.False(_rule.ShouldWait(full, StripingBackpressure.BlockedMax));
        _rule.OnFreed(TimeSpan.FromDays(1));
        Assert.True(_rule.ShouldWait(full, TimeSpan.FromDays(1)));
    }

    [Fact]
    public void Nothing_waits_without_a_code() => Assert.False(_rule.ShouldWait(new(), TimeSpan.Zero));

    [Fact]
    public void Only_a_backlog_holds_blocks_back_from_the_last_part_of_a_large_disk()
    {
        (long Free, long Total) disk = (60L << 30, 1L << 40);
        Assert.True(StripingBackpressure.IsShort(disk.Free, disk, Striping));
        Assert.False(StripingBackpressure.IsShort(disk.Free, disk, Striping with { UnstripedBytes = 1 }));
    }
}
