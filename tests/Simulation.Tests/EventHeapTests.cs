using QuilActors.TestKit.Sim;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Simulation.Tests;

public sealed class EventHeapTests
{
    [Fact]
    public void Each_event_comes_once_and_in_order_when_called_off_ones_were_swept_out()
    {
        var random = new SimRandom(1, "heap");
        var heap = new EventHeap();
        var events = Enumerable.Range(0, 1_000).Select(_ => new Numbered(random.Below(1_000))).ToArray();
        for (var i = 0; i < events.Length; i++)
            heap.Push(events[i].Ticks, i, i, events[i]);
        foreach (var cancelled in events.Where((_, i) => i % 3 > 0))
            cancelled.Cancel();
        heap.Sweep();
        var left = new List<SimEvent>();
        while (heap.Count > 0)
            left.Add(heap.Pop());
        Assert.Equal(events.Where(one => !one.IsCancelled).OrderBy(one => one.Ticks), left);
    }

    sealed class Numbered(long ticks) : SimEvent
    {
        bool _isCancelled;

        public long Ticks => ticks;

        public override bool IsCancelled => _isCancelled;

        public void Cancel() => _isCancelled = true;

        public override void Happen()
        {
        }
    }
}
