using System.Text.Json;
using System.Text.Json.Serialization;

namespace QuilActors.Cli.Up;

/// <summary>The last line of <c>quil up -o jsonl</c>: what the network did while it ran. Amounts are decimal strings.
/// </summary>
/// <param name="Frames">The least number of frames that a node made or followed.</param>
/// <param name="HeadsEqual">All nodes have one head.</param>
/// <param name="Peers">Connected peers of each node, in the order of their names.</param>
/// <param name="EmissionUnits">Sum of the emission of all frames up to the head; what all provers together earned.
/// </param>
/// <param name="FirstFrameSeconds">From the start of the processes to the first frame; null when there was
/// none.</param>
/// <param name="MemoryBytes">Resident memory of each node.</param>
sealed record UpSummary(
    int Nodes,
    ulong Frames,
    bool HeadsEqual,
    IReadOnlyList<int> Peers,
    ulong Objects,
    ulong ProofsAccepted,
    ulong ProofsMissed,
    IReadOnlyDictionary<string, string> EarnedUnits,
    string EmissionUnits,
    double? FirstFrameSeconds,
    IReadOnlyList<long> MemoryBytes)
{
    [JsonPropertyOrder(-1)]
    public string Kind { get; } = "summary";

    /// <summary>Nodes that answer late: their figures are the last known ones.</summary>
    public IReadOnlyList<string> Slow { get; init; } = [];

    /// <summary>Nodes that have no process.</summary>
    public IReadOnlyList<string> Down { get; init; } = [];

    /// <summary>The most frames that a node's head is ahead of the newest final one; null when no node knows.</summary>
    public ulong? FinalLag { get; init; }

    /// <summary>The units of all nodes that were accrued in frames which were later reverted.</summary>
    public string Reverted { get; init; } = "0";

    /// <summary>Units that final frames emitted: the sum of their emissions.</summary>
    public string Minted { get; init; } = "0";

    /// <summary>Builds the summary. Nodes that are down contribute their last known earnings.</summary>
    public static UpSummary Of(IReadOnlyList<NodeSample> samples, double? firstFrameSeconds)
    {
        var known = samples.Select(s => s.Status).OfType<NodeStatus>().ToArray();
        return new UpSummary(
            Nodes: samples.Count,
            Frames: known.Length < samples.Count ? 0 : known.Min(s => s.FramesMade + s.FramesFollowed),
            HeadsEqual: samples.All(s => s.State == NodeState.Up) && AreHeadsEqual(samples),
            Peers: [.. known.Select(s => s.Peers)],
            Objects: Most(known, s => s.Objects),
            ProofsAccepted: known.Aggregate(0UL, (sum, s) => sum + s.ProofsAccepted),
            ProofsMissed: known.Aggregate(0UL, (sum, s) => sum + s.ProofsMissed),
            EarnedUnits: samples.Where(s => s.Earned is not null)
                .ToDictionary(s => s.Name, s => s.Earned.ToString()!),
            EmissionUnits: known.Select(s => s.EmittedUnits).DefaultIfEmpty().Max().ToString(),
            FirstFrameSeconds: firstFrameSeconds is { } seconds ? Math.Round(seconds, 2) : null,
            MemoryBytes: [.. known.Select(s => s.MemoryBytes)])
        {
            Slow = NamesOf(samples, NodeState.Slow),
            Down = NamesOf(samples, NodeState.Down),
            FinalLag = known.Max(s => s.Final?.Lag),
            Reverted = samples.Aggregate(UInt128.Zero, (sum, s) => sum + s.Reverted).ToString(),
            Minted = known.Select(s => s.MintedUnits).DefaultIfEmpty().Max().ToString(),
        };
    }

    /// <summary>Whether all running nodes have just reported the same head.</summary>
    public static bool AreHeadsEqual(IReadOnlyList<NodeSample> samples)
    {
        var running = samples.Where(s => s.State != NodeState.Down).ToArray();
        return running.All(s => s is { State: NodeState.Up, Status.Head: not null })
            && running.Select(s => s.Status!.Head!.Selector).Distinct().Count() == 1;
    }

    public static IReadOnlyList<string> NamesOf(IReadOnlyList<NodeSample> samples, NodeState state)
        => [.. samples.Where(s => s.State == state).Select(s => s.Name)];

    public string ToJson() => JsonSerializer.Serialize(this, UpJson.Default.UpSummary);

    static ulong Most(NodeStatus[] samples, Func<NodeStatus, ulong> value)
        => samples.Length == 0 ? 0 : samples.Max(value);
}

/// <summary>A line of <c>quil up -o jsonl</c> while the network runs.</summary>
/// <param name="Frame">The lowest head; null before the first frame.</param>
/// <param name="EarnedUnits">Sum of what is known of each node.</param>
sealed record UpStatusLine(
    ulong? Frame, bool HeadsEqual, IReadOnlyList<int> Peers, IReadOnlyList<string> Phases, string EarnedUnits)
{
    [JsonPropertyOrder(-1)]
    public string Kind { get; } = "status";

    /// <summary>Nodes that answer late: their figures are the last known ones.</summary>
    public IReadOnlyList<string> Slow { get; init; } = [];

    /// <summary>Nodes that have no process.</summary>
    public IReadOnlyList<string> Down { get; init; } = [];

    public static UpStatusLine Of(IReadOnlyList<NodeSample> samples)
    {
        var known = samples.Select(s => s.Status).OfType<NodeStatus>().ToArray();
        return new UpStatusLine(
            known.Select(s => s.Head?.Number).DefaultIfEmpty().Min(),
            UpSummary.AreHeadsEqual(samples),
            [.. known.Select(s => s.Peers)],
            [.. known.Select(s => s.Phase.ToString())],
            samples.Aggregate(UInt128.Zero, (sum, s) => sum + (s.Earned ?? 0)).ToString())
        {
            Slow = UpSummary.NamesOf(samples, NodeState.Slow),
            Down = UpSummary.NamesOf(samples, NodeState.Down),
        };
    }

    public string ToJson() => JsonSerializer.Serialize(this, UpJson.Default.UpStatusLine);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(UpSummary))]
[JsonSerializable(typeof(UpStatusLine))]
sealed partial class UpJson : JsonSerializerContext;
