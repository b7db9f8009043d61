using System.Diagnostics.Metrics;
using QuilActors.Protocols.Comms.Mix;

namespace QuilActors.Actors.Ports;

/// <summary>The mix's metrics. None distinguishes real boxes from cover traffic. Thread-safe.</summary>
sealed class MixMetrics
{
    volatile MixTally _tally = new();

    public MixMetrics(Meter meter)
    {
        meter.CreateObservableGauge("quil_mix_anonymity_set", () => _tally.AnonymitySet,
            description: "Senders of the newest batch.");
        meter.CreateObservableCounter("quil_mix_batches_total",
            () => (Measurement<long>[])[Batches(_tally.Mixed, "mixed"), Batches(_tally.Aborted, "aborted")],
            description: "Mix batches, by result.");
        meter.CreateObservableCounter("quil_mix_blames_total", () => _tally.Blamed,
            description: "Members whose own signatures proved that they cheated in a batch.");
    }

    internal void Set(MixTally tally) => _tally = tally;

    static Measurement<long> Batches(long count, string result)
        => new(count, new KeyValuePair<string, object?>("result", result));
}
