using System.Diagnostics.Metrics;
using QuilActors.Actors.Admin;
using QuilActors.Protocols.BlossomSub;

namespace QuilActors.Gateways.Metrics;

/// <summary>The gauges and counters that follow from the node's newest status.</summary>
public static class NodeMetrics
{
    /// <summary>Fixed names, those of BlossomSub's own metrics: existing boards use them.</summary>
    static readonly (string Name, RouterCount Count)[] _byKey =
    [
        ("graft", RouterCount.Graft), ("prune", RouterCount.Prune), ("deliver_message", RouterCount.DeliverMessage),
        ("duplicate_message", RouterCount.DuplicateMessage), ("validate_message", RouterCount.ValidateMessage),
    ];

    static readonly string[] _lanes = ["own", "forward", "control"];

    public static void Register(Meter meter, MetricsText text, AdminFeed feed)
    {
        RegisterRouter(meter, text, feed);
        HealthMetrics.Register(meter, feed);
        meter.CreateObservableGauge("quil_frame_height", () => (long)(feed.Status?.Head?.Number ?? 0),
            description: "Number of the head.");
        meter.CreateObservableGauge("quil_final_frame", () => feed.Status?.Final is { } final
            ? [new Measurement<long>((long)final.Number)] : Array.Empty<Measurement<long>>(),
            description: "Number of the newest frame that no reorganisation can undo any more.");
        meter.CreateObservableGauge("quil_frames_behind", () => (long)(feed.Status?.FramesBehind ?? 0),
            description: "Frames behind the best head a peer told of.");
        meter.CreateObservableGauge("quil_peers", () => feed.Status?.Peers ?? 0,
            description: "Connected peers.");
        meter.CreateObservableCounter("quil_connections_ended_total",
            () => feed.ConnectionEnds.Select(end => new Measurement<long>(end.Value, Label("reason", end.Key))),
            description: "Connections that ended or never came up, by cause.");
        meter.CreateObservableCounter("quil_inbound_refused_total",
            () => feed.Status?.InboundRefused.Select(r => new Measurement<long>(r.Value, Label("reason", r.Key))) ?? [],
            description: "Inbound connections refused by a limit or lost in the handshake, by cause.");
        meter.CreateObservableGauge("quil_objects", () => (long)(feed.Status?.Objects ?? 0),
            description: "Visible objects.");
        meter.CreateObservableGauge("quil_memory_bytes", () => feed.Status?.MemoryBytes ?? 0,
            description: "Working set.");
        // No value while the ledger is read: a counter that falls to 0 and comes back would be counted twice.
        meter.CreateObservableCounter("quil_earnings_units_total", () => feed.Earnings is { } earnings
            ? [new Measurement<double>((double)earnings.TotalUnits)] : Array.Empty<Measurement<double>>(),
            description: "Units earned on the head's branch.");
        meter.CreateObservableCounter("quil_proofs_accepted_total", () => (long)(feed.Status?.ProofsAccepted ?? 0),
            description: "Proofs of this node that frames included.");
        meter.CreateObservableCounter("quil_proofs_missed_total", () => (long)(feed.Status?.ProofsMissed ?? 0),
            description: "Challenges this node did not answer.");
        meter.CreateObservableGauge("quil_peer_score", () => feed.Peers.Where(peer => peer.Score is not null)
            .Select(peer => new Measurement<double>(
                peer.Score!.Value, new KeyValuePair<string, object?>("peer", peer.Id))),
            description: "Mesh score of a connected peer.");
        meter.CreateObservableCounter("quil_dead_letters_total", () => DeadLetterLog.Classes.Select(name
            => new Measurement<long>(feed.DeadLetters.Where(letter => letter.Class == name)
                .Sum(letter => (long)letter.Count), Label("class", name))),
            description: "Messages that reached nobody.");
    }

    static void RegisterRouter(Meter meter, MetricsText text, AdminFeed feed)
    {
        foreach (var (name, count) in _byKey)
        {
            meter.CreateObservableCounter($"blossomsub_{name}_total",
                () => Series(feed, count).Select(s => new Measurement<long>(s.Total, Label("bitmask", s.Bitmask))),
                description: $"Router: {name}, by topic or one-bit mask.");
        }
        meter.CreateObservableCounter("blossomsub_reject_message_total",
            () => Series(feed, RouterCount.RejectMessage).Select(
                s => new Measurement<long>(s.Total, Label("bitmask", s.Bitmask), Label("reason", s.Reason))),
            description: "Router: messages that were wrong, by topic or one-bit mask and reason.");
        foreach (var name in (string[])["recv_rpc", "send_rpc"])
            meter.CreateObservableCounter($"blossomsub_{name}_total", () => Total(feed, name),
                description: $"Router: {name}.");
        meter.CreateObservableCounter("blossomsub_drop_rpc_total",
            () => _lanes.Select(lane => new Measurement<long>(Total(feed, $"drop_{lane}"), Label("reason", lane))),
            description: "Router: messages and control that found no room, by queue.");
        AddIds(text, feed, "ihave", ids => ids.IHave);
        AddIds(text, feed, "iwant", ids => ids.IWant);
        AddIds(text, feed, "idontwant", ids => ids.IDontWant);
    }

    static void AddIds(MetricsText text, AdminFeed feed, string name, Func<ControlIds, IdCounts> select)
        => text.AddHistogram($"blossomsub_{name}_messages", $"Message ids in the {name} of an RPC from a peer.",
            () => feed.Topics?.Ids is { } ids
                ? new BucketCounts([.. IdCounts.Limits.Select(limit => (double)limit)], select(ids).Counts,
                    select(ids).Sum)
                : null);

    static IEnumerable<TrafficSeries> Series(AdminFeed feed, RouterCount count)
        => feed.Topics?.Series.Where(series => series.Count == count) ?? [];

    static long Total(AdminFeed feed, string name) => feed.Topics?.Totals.GetValueOrDefault(name) ?? 0;

    static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);
}
