using System.Diagnostics.Metrics;
using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Metrics;

/// <summary>Counters of the work that a node has done. Divided by its requests, they give the cost of one.</summary>
static class CostMetrics
{
    public static void Register(Meter meter, ActorSystem system)
    {
        var actors = InspectedActors.Of(system);
        meter.CreateObservableCounter("quil.cpu.seconds", static () => Environment.CpuUsage.TotalTime.TotalSeconds,
            null, "Processor time of the process, in user and kernel mode.");
        meter.CreateObservableCounter("quil.allocated.bytes", static () => GC.GetTotalAllocatedBytes(),
            null, "Bytes allocated on the managed heap.");
        meter.CreateObservableCounter("quil.actor.messages", () => actors.Messages,
            null, "Messages that actors handled.");
        meter.CreateObservableCounter("quil.peer.requests", () => actors.PeerRequests,
            null, "Requests (RPCs) sent to other nodes, without gossip.");
        meter.CreateObservableCounter("quil.disk.syncs", static () => DiskSyncs.Total,
            null, "Syncs of blocks, pieces and LSM files, and commits of a SQLite journal.");
    }
}
