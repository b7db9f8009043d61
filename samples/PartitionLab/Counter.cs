using Akka.Actor;
using QuilActors.TestKit.Sim;

namespace QuilActors.Samples.PartitionLab;

/// <summary>Another node's view of how often each node has incremented the counter.</summary>
sealed record Gossip(byte[] Steps);

/// <summary>A grow-only counter (a CRDT). Each node keeps one count per node and sends them to all others twice a
/// second. Merging takes the maximum, so lost, duplicated and late messages do no harm.</summary>
sealed class Counter : ReceiveActor, IWithTimers
{
    public const int StepsMax = 20;

    public Counter(SimNodeContext context, int[] counts)
    {
        var (self, steps) = (context.Node.Index, new byte[counts.Length]);
        Receive<string>(_ =>
        {
            if (steps[self] < StepsMax)
                steps[self]++;
            counts[self] = steps.Sum(step => step);
            foreach (var other in context.World.Nodes.Where(node => node.Index != self))
                context.Send(other, (byte[])[.. steps]);
        });
        Receive<Gossip>(gossip =>
        {
            for (var i = 0; i < steps.Length; i++)
                steps[i] = Math.Max(steps[i], gossip.Steps[i]);
            counts[self] = steps.Sum(step => step);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
        => Timers.StartPeriodicTimer("step", "step", TimeSpan.FromMilliseconds(500));
}
