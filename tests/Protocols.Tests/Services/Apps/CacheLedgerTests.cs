using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>Sizes are in MiB, on a disk of 10,000 with a headroom of 1,000.</summary>
public sealed class CacheLedgerTests
{
    readonly CacheLedger _ledger = new();
    TimeSpan _now;

    [Theory]
    [InlineData(500, 0, 1_000, 1_100)]
    [InlineData(500, 700, 1_400, 1_500)]
    [InlineData(-5_000, 0, -2_101, -2_099)]
    public void Busy_caches_together_give_what_is_lacking_and_keep_a_hundredth_of_the_disk(
        long spareMiB, long snapshotMiB, long least, long most)
    {
        var (spare, caches) = (spareMiB << 20, (long[])[400 << 20, 600 << 20, 2_000 << 20]);
        for (var pass = 0; pass < 20; pass++)
        {
            var demand = _ledger.Measure(DiskWith(spare), snapshotMiB << 20,
                caches.Select((bytes, app) => new CachePart($"{app}", CacheKind.Busy, bytes)), _now).Demand;
            var excess = Array.ConvertAll(caches, bytes => demand.ExcessOf(bytes, 0, isBusy: true, spare));
            (spare, caches) = (spare + excess.Sum(), [.. caches.Zip(excess, static (bytes, gone) => bytes - gone)]);
        }
        Assert.InRange(spare >> 20, least, most);
    }

    [Fact]
    public void Neither_an_idle_cache_nor_dirty_content_has_a_floor()
    {
        var demand = _ledger.Measure(DiskWith(0), 0, [], _now).Demand;
        Assert.Equal([0, 5, 7], (long[])[demand.ExcessOf(5, 0, isBusy: true, 0),
            demand.ExcessOf(5, 0, isBusy: false, 0), demand.ExcessOf(5, 7, isBusy: true, 0)]);
        Assert.Equal(0, new CacheDemand().ExcessOf(5, 7, isBusy: false, spareBytes: -1));
    }

    [Fact]
    public void A_part_counts_only_while_it_shrinks()
    {
        foreach (var kind in Enum.GetValues<CacheKind>())
        {
            var almost = CacheLedger.PatienceWith(kind) * 0.9;
            Assert.Equal(500, Counted(kind, 500, almost));
            Assert.Equal(400, Counted(kind, 400, almost));
            Assert.Equal(400, Counted(kind, 400, almost));
            Assert.Equal(0, Counted(kind, 400, almost));
            Assert.Equal(300, Counted(kind, 300, almost));
        }
    }

    [Fact]
    public void A_cache_that_fills_again_counts_and_dirty_content_that_returns_does_not()
    {
        long[] sizes = [500, 600, 500, 600, 500, 600, 500, 600, 500];
        var step = TimeSpan.FromMinutes(2);
        Assert.Equal(sizes, sizes.Select(size => Counted(CacheKind.Busy, size, step)).ToList());
        Assert.Equal(500, sizes.Sum(size => Counted(CacheKind.Unknown, size, step)));
    }

    [Fact]
    public void The_floor_costs_no_history_and_holds_up_no_snapshot_that_fits()
    {
        Assert.Equal(200, Counted(CacheKind.Busy, 100, default) + Counted(CacheKind.Busy, 100, TimeSpan.FromDays(1)));
        ReportingMember[] members = [new("n1", true, new(DiskWith(50 << 20) with { CacheBytes = 1 << 30 }, 0, [], []))];
        Assert.Null(ReportRules.Shortage(50 << 20, members));
        Assert.Equal("n1 lacks 1 MiB", ReportRules.Shortage(51 << 20, members));
    }

    static MemberDisk DiskWith(long spareBytes) => new(spareBytes, 1_000 << 20, 10_000L << 20);

    long Counted(CacheKind kind, long size, TimeSpan later)
        => _ledger.Measure(DiskWith(0), 0, [new("shop", kind, size << 20)], _now += later).CacheBytes >> 20;
}
