using System.Diagnostics.Metrics;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Proving;

/// <summary>The metrics of VDF provers and verifiers. Thread-safe.</summary>
sealed class VdfMetrics
{
    readonly Histogram<double> _seconds;
    readonly Counter<long> _verdicts;
    readonly Histogram<double> _verifySeconds;
    readonly Counter<long> _cache;
    readonly Counter<long> _failures;
    double _squaringsPerSecond;

    public VdfMetrics(Meter meter)
    {
        ArgumentNullException.ThrowIfNull(meter);
        _seconds = meter.CreateHistogram<double>(
            "quil_vdf_seconds", "s", "Time to compute one VDF proof, by stage.");
        meter.CreateObservableGauge("quil_vdf_squarings_per_second", () => Volatile.Read(ref _squaringsPerSecond),
            description: "Squaring rate of the most recent VDF run.");
        _verdicts = meter.CreateCounter<long>("quil_vdf_verify_total", description: "VDF verifications, by verdict.");
        _verifySeconds = meter.CreateHistogram<double>(
            "quil_vdf_verify_seconds", "s", "Time to verify one VDF proof, without deriving its discriminant.");
        _cache = meter.CreateCounter<long>("quil_vdf_discriminant_cache_total",
            description: "Discriminant cache lookups: hit, miss, or refused by a peer's rate limit.");
        _failures = meter.CreateCounter<long>("quil_vdf_selfcheck_failures_total",
            description: "Failed self-checks of the VDF prover.");
    }

    internal void Rate(double squaringsPerSecond) => Volatile.Write(ref _squaringsPerSecond, squaringsPerSecond);

    internal void Proof(IEnumerable<KeyValuePair<VdfStage, TimeSpan>> stages, int failures)
    {
        foreach (var (stage, time) in stages)
            _seconds.Record(time.TotalSeconds, new KeyValuePair<string, object?>("stage", Name(stage)));
        if (failures != 0)
            _failures.Add(failures);
    }

    internal void Verdict(VdfVerdict verdict)
        => _verdicts.Add(1, new KeyValuePair<string, object?>("verdict", $"{verdict.Reason}"));

    internal void Verified(TimeSpan time) => _verifySeconds.Record(time.TotalSeconds);

    /// <param name="result">hit, miss or refused.</param>
    internal void Discriminant(string result)
        => _cache.Add(1, new KeyValuePair<string, object?>("result", result));

    static string Name(VdfStage stage) => stage switch
    {
        VdfStage.Discriminant => "discriminant",
        VdfStage.Resume => "resume",
        VdfStage.Square => "square",
        _ => "prove",
    };
}
