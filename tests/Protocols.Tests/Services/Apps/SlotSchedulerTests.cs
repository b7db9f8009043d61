using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class SlotSchedulerTests
{
    SlotScheduler _slots = new(new SlotLimits());

    [Fact]
    public void An_app_runs_16_calls_queues_256_and_is_refused_the_rest()
    {
        var calls = Ask("a", 300);
        Assert.Equal((16, 256, 28), (Count(calls, true), Count(calls, null), Count(calls, false)));
        _slots.Release(calls[0]);
        Assert.True(calls[16].IsGranted);
        Assert.Null(calls[17].IsGranted);
    }

    [Theory]
    [InlineData(1, 4)]
    [InlineData(128, 3)]
    [InlineData(1024, 1)]
    public void Busy_apps_leave_room_for_an_idle_one(int mebibytes, int busyApps)
    {
        for (var app = 0; app < busyApps; app++)
            Ask($"busy{app}", 300, mebibytes);
        Assert.True(Ask("idle", 1, mebibytes)[0].IsGranted);
    }

    [Theory]
    [InlineData(256, 128, 12)]
    [InlineData(256, 1024, 1)]
    [InlineData(1024, 256, 6)]
    public void One_app_leaves_half_of_the_memory(int busyMebibytes, int mebibytes, int granted)
    {
        Assert.Equal(2048 / busyMebibytes, Count(Ask("busy", 16, busyMebibytes), true));
        Assert.Equal(granted, Count(Ask("other", 16, mebibytes), true));
    }

    [Fact]
    public void A_full_queue_drops_from_the_longest_and_apps_take_turns()
    {
        _slots = new(new SlotLimits(Calls: 1) { Waiting = 4 });
        var (a, b) = (Ask("a", 5), Ask("b", 2));
        Assert.Equal((2, 0), (Count(a, false), Count(b, false)));
        foreach (var call in (Request[])[a[0], a[1], b[0], a[2], b[1]])
        {
            Assert.True(call.IsGranted);
            _slots.Release(call);
        }
    }

    [Fact]
    public void Small_calls_of_busy_apps_do_not_starve_a_large_one()
    {
        var (a, b, large) = (Ask("a", 50, 128), Ask("b", 50, 128), Ask("large", 1, 1024)[0]);
        Assert.Null(large.IsGranted);
        foreach (var call in a[..2].Concat(b[..2]))
            _slots.Release(call);
        Assert.True(large.IsGranted);
    }

    [Fact]
    public void Random_traffic_keeps_the_limits_and_decides_every_request_once()
    {
        var (random, all, released) = (new Random(1), new List<Request>(), new HashSet<Request>());
        for (var step = 0; step < 2_000; step++)
        {
            all.AddRange(Ask($"{random.Next(12)}", 1, 1 << random.Next(11)));
            var running = all.FindAll(call => call.IsGranted == true && !released.Contains(call));
            Assert.InRange(running.Count, 1, 64);
            Assert.InRange(running.Sum(call => call.MemoryBytes), 1, 4L << 30);
            Assert.InRange(running.CountBy(call => call.App).Max(app => app.Value), 1, 16);
            if (random.Next(4) > 0 && running[random.Next(running.Count)] is var ended && released.Add(ended))
                _slots.Release(ended);
        }
        _slots.Expire(_slots.NextDeadline!.Value);
        Assert.Equal((0, 0), (Count(all, null), _slots.Waiting));
    }

    static int Count(List<Request> calls, bool? isGranted) => calls.Count(call => call.IsGranted == isGranted);

    List<Request> Ask(string app, int count, long mebibytes = 1)
    {
        List<Request> calls = [.. Enumerable.Range(0, count).Select(_ => new Request(app, mebibytes << 20))];
        calls.ForEach(call => _slots.Enqueue(call, TimeSpan.Zero));
        return calls;
    }

    sealed class Request(string app, long memoryBytes) : ISlotRequest
    {
        public string App => app;

        public long MemoryBytes => memoryBytes;

        public bool? IsGranted { get; private set; }

        public void Decide(bool isGranted)
        {
            Assert.Null(IsGranted);
            IsGranted = isGranted;
        }
    }
}
