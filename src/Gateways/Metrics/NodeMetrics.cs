using System.Diagnostics.Metrics;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.BlossomSub;

namespace QuilActors.Gateways.Metrics;

/// <summary>Gauges and counters derived from the node's latest status.</summary>
static class NodeMetrics
{
    /// <summary>The names are those of upstream BlossomSub, so that existing dashboards work.</summary>
    static readonly (string Name, RouterCount Count, string Help)[] _byKey =
    [
        ("graft", RouterCount.Graft, "Peers added to a mesh."),
        ("prune", RouterCount.Prune, "Peers removed from a mesh."),
        ("deliver_message", RouterCount.DeliverMessage, "Gossip messages accepted and delivered."),
        ("duplicate_message", RouterCount.DuplicateMessage, "Gossip messages that had been seen before."),
        ("validate_message", RouterCount.ValidateMessage, "Gossip messages that entered validation."),
    ];

    static readonly string[] _lanes = ["own", "forward", "control"];

    public static void Register(Meter meter, MetricsText text, AdminFeed feed)
    {
        RegisterRouter(meter, text, feed);
        RegisterBlockLinks(meter, feed.BlockLinks);
        HealthMetrics.Register(meter, feed);
        StorageMetrics.Register(meter, feed);
        meter.CreateObservableGauge("quil_frame_height", () => (long)(feed.Status?.Head?.Number ?? 0),
            description: "Number of the head frame.");
        meter.CreateObservableGauge("quil_final_frame", () => feed.Status?.Final is { } final
            ? [new Measurement<long>((long)final.Number)] : Array.Empty<Measurement<long>>(),
            description: "Number of the newest final frame.");
        meter.CreateObservableGauge("quil_frames_behind", () => (long)(feed.Status?.FramesBehind ?? 0),
            description: "Frames between this node's head and the best head that a peer reported.");
        meter.CreateObservableGauge("quil_peers", () => feed.Status?.Peers ?? 0,
            description: "Connected peers.");
        meter.CreateObservableCounter("quil_connections_ended_total",
            () => feed.ConnectionEnds.Select(end => new Measurement<long>(end.Value, Label("reason", end.Key))),
            description: "Peer connections that closed or could not be established.");
        meter.CreateObservableCounter("quil_inbound_refused_total",
            () => feed.Status?.InboundRefused.Select(r => new Measurement<long>(r.Value, Label("reason", r.Key))) ?? [],
            description: "Inbound connections refused by a limit or lost in the handshake, by cause.");
        meter.CreateObservableGauge("quil_objects", () => (long)(feed.Status?.Objects ?? 0),
            description: "Visible objects.");
        meter.CreateObservableGauge("quil_memory_bytes", () => feed.Status?.MemoryBytes ?? 0,
            description: "Working set of the process.");
        // No value while the ledger loads: Prometheus would take a temporary 0 for a reset and count twice.
        meter.CreateObservableCounter("quil_earnings_units_total", () => feed.Earnings is { } earnings
            ? [new Measurement<double>((double)earnings.TotalUnits)] : Array.Empty<Measurement<double>>(),
            description: "Units earned on the head's branch.");
        meter.CreateObservableCounter("quil_proofs_accepted_total", () => (long)(feed.Status?.ProofsAccepted ?? 0),
            description: "Storage proofs of this node that were included in frames.");
        meter.CreateObservableCounter("quil_proofs_missed_total", () => (long)(feed.Status?.ProofsMissed ?? 0),
            description: "Storage challenges that this node did not answer.");
        meter.CreateObservableGauge("quil_peer_score", () => feed.Peers.Where(peer => peer.Score is not null)
            .Select(peer => new Measurement<double>(
                peer.Score!.Value, new KeyValuePair<string, object?>("peer", peer.Id))),
            description: "Gossip score of a connected peer.");
        meter.CreateObservableCounter("quil_dead_letters_total", () => DeadLetterLog.Classes.Select(name
            => new Measurement<long>(feed.DeadLetters.Where(letter => letter.Class == name)
                .Sum(letter => (long)letter.Count), Label("class", name))),
            description: "Undelivered messages of the kinds that `quil deadletters` still lists.");
    }

    static void RegisterBlockLinks(Meter meter, BlockLinkCounts links)
    {
        meter.CreateObservableGauge("quil_block_links", () => links.Open,
            description: "Open block links to other members.");
        meter.CreateObservableCounter<long>("quil_block_link_bytes_total",
            () => [Count(links.SentBytes, "direction", "sent"), Count(links.ReceivedBytes, "direction", "received")],
            description: "Bytes on block links.");
        meter.CreateObservableCounter<long>("quil_block_requests_total",
            () => [Count(links.RequestsOnLinks, "path", "link"), Count(links.RequestsOnStreams, "path", "stream")],
            description: "Requests to members that send or fetch blocks, by the path that they took first.");
        meter.CreateObservableCounter("quil_block_links_ended_total",
            () => links.Ends.Select(static end => Count(end.Value, "reason", end.Key)),
            description: "Block links that closed or could not be opened.");

        static Measurement<long> Count(long value, string name, string label) => new(value, Label(name, label));
    }

    static void RegisterRouter(Meter meter, MetricsText text, AdminFeed feed)
    {
        foreach (var (name, count, help) in _byKey)
        {
            meter.CreateObservableCounter($"blossomsub_{name}_total",
                () => Series(feed, count).Select(s => new Measurement<long>(s.Total, Label("bitmask", s.Bitmask))),
                description: help);
        }
        meter.CreateObservableCounter("blossomsub_reject_message_total",
            () => Series(feed, RouterCount.RejectMessage).Select(
                s => new Measurement<long>(s.Total, Label("bitmask", s.Bitmask), Label("reason", s.Reason))),
            description: "Gossip messages that were rejected.");
        meter.CreateObservableCounter("blossomsub_recv_rpc_total", () => Total(feed, "recv_rpc"),
            description: "Gossip RPCs received.");
        meter.CreateObservableCounter("blossomsub_send_rpc_total", () => Total(feed, "send_rpc"),
            description: "Gossip RPCs sent.");
        meter.CreateObservableCounter("blossomsub_drop_rpc_total",
            () => _lanes.Select(lane => new Measurement<long>(Total(feed, $"drop_{lane}"), Label("reason", lane))),
            description: "Gossip and control messages dropped because a peer's send queue was full.");
        AddIds(text, feed, "ihave", ids => ids.IHave);
        AddIds(text, feed, "iwant", ids => ids.IWant);
        AddIds(text, feed, "idontwant", ids => ids.IDontWant);
    }

    static void AddIds(MetricsText text, AdminFeed feed, string name, Func<ControlIds, IdCounts> select)
        => text.AddHistogram($"blossomsub_{name}_messages", $"Message ids per received {name.ToUpperInvariant()}.",
            () => feed.Topics?.Ids is { } ids
                ? new BucketCounts([.. IdCounts.Limits.Select(limit => (double)limit)], select(ids).Counts,
                    select(ids).Sum)
                : null);

    static IEnumerable<TrafficSeries> Series(AdminFeed feed, RouterCount count)
        => feed.Topics?.Series.Where(series => series.Count == count) ?? [];

    static long Total(AdminFeed feed, string name) => feed.Topics?.Totals.GetValueOrDefault(name) ?? 0;

    static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);
}
