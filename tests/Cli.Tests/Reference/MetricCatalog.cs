namespace QuilActors.Cli.Tests.Reference;

/// <summary>The labels of every metric, which instruments do not declare, and remarks beyond the help text.</summary>
static class MetricCatalog
{
    /// <param name="Labels">Separated by spaces, in the order of the export.</param>
    public sealed record Entry(string Name, string Labels = "", string Remark = "");

    public sealed record Section(string Title, string Introduction, Entry[] Metrics);

    public static IReadOnlyList<Section> Sections { get; } =
    [
        new("Health", "These series exist from the start.",
        [
            new("quil_ready"),
            new("quil_health", "check", $"`check` is one of {Code(Protocols.Admin.HealthModel.Checks)}."),
            new("quil_learner", "part", "`part` is `shards`, `table`, `finality` or `chat`."),
            new("quil_members_active"),
            new("quil_members_reachable"),
            new("quil_memory_bytes"),
            new("quil_metrics_overflow_total"),
        ]),
        new("Work", "These counters exist from the start. `./quil bench` reports them per operation.",
        [
            new("quil_cpu_seconds_total"),
            new("quil_allocated_bytes_total"),
            new("quil_actor_messages_total"),
            new("quil_peer_requests_total"),
            new("quil_disk_syncs_total", Remark: "SQLite's checkpoints are not counted."),
        ]),
        new("Storage and replication", "These series exist from the start.",
        [
            new("quil_objects"),
            new("quil_stored_bytes", Remark: "Counted every 30 s, less often in a large store."),
            new("quil_stored_blocks"),
            new("quil_disk_free_bytes"),
            new("quil_disk_size_bytes"),
            new("quil_replication_lag_batches"),
            new("quil_replication_lag_seconds"),
            new("quil_shard_coverage_min"),
            new("quil_blocks_missing"),
            new("quil_blocks_lost"),
            new("quil_blocks_repaired_total"),
            new("quil_scrub_bytes_total"),
            new("quil_scrub_completed_timestamp_seconds"),
        ]),
        new("Stripes and holders", """
            Every member exports the steward's figures for the whole account, so do not add them up. These series exist
            from the start, and are 0 without holders.
            """,
        [
            new("quil_storage_capacity_bytes"),
            new("quil_storage_free_bytes"),
            new("quil_storage_striped_bytes"),
            new("quil_storage_unstriped_bytes"),
            new("quil_storage_retired_bytes"),
            new("quil_storage_stripes"),
            new("quil_storage_stripes_degraded"),
            new("quil_storage_stripes_unreadable"),
            new("quil_storage_spare_pieces_min", Remark: "Negative if a stripe is unreadable."),
            new("quil_storage_unknown_pieces"),
            new("quil_storage_holders", "state", "`state` is as in `quil storage status`."),
            new("quil_storage_recovery_point_timestamp_seconds"),
            new("quil_storage_money_ends_timestamp_seconds"),
        ]),
        new("Standalone holders", "A holder exports these, and no metrics of a member.",
        [
            new("quil_holder_problem"),
            new("quil_holder_used_bytes"),
            new("quil_holder_free_bytes"),
            new("quil_holder_pieces"),
            new("quil_holder_pieces_damaged"),
            new("quil_holder_pieces_unlisted"),
            new("quil_holder_trash_bytes"),
            new("quil_holder_final_frame"),
            new("quil_holder_deals"),
            new("quil_holder_deals_under_notice"),
            new("quil_holder_deals_unprovable"),
            new("quil_holder_paid_bytes"),
            new("quil_holder_rent_units"),
            new("quil_holder_emission_units"),
            new("quil_holder_bond_units"),
            new("quil_validator_seats"),
            new("quil_validator_power_units"),
            new("quil_validator_votes"),
            new("quil_validator_votes_missed"),
            new("quil_validator_frames"),
            new("quil_validator_head_frame"),
            new("quil_validator_peers"),
            new("quil_validator_problem"),
        ]),
        new("Gateways", "A standby machine exports only `quil_gateway_*` and `quil_metrics_overflow_total`.",
        [
            new("quil_gateway_requests_total", "service op code", "A standby reports its requests as `Relay`."),
            new("quil_gateway_request_seconds", "service op"),
            new("quil_mqtt_dropped_total", "reason", "`reason` is `overflow`, `expired`, `denied` or `too_large`."),
        ]),
        new("Apps", "These series appear with the first app. Each node counts the calls that it ran.",
        [
            new("quil_app_calls_total", "app outcome",
                "`outcome` is `Ok`, an error code such as `OutOfFuel`, or a server error such as `Http500`."),
            new("quil_app_responses_total", "app status"),
            new("quil_app_call_seconds_total", "app"),
            new("quil_app_fuel_total", "app"),
            new("quil_app_version", "app"),
            new("quil_app_calls_running", "pool", "`pool` is `handlers`, `actors` or `jobs`."),
            new("quil_app_calls_waiting", "pool"),
            new("quil_app_instances", "app type state"),
            new("quil_app_instance_failures_total", "app"),
            new("quil_app_instance_memory_bytes", "app"),
            new("quil_app_requests_open", "app"),
            new("quil_app_requests_waiting", "app"),
            new("quil_app_tcp_listening", "app port"),
            new("quil_app_tcp_connections_open", "app port"),
            new("quil_app_tcp_connections_total", "app port"),
            new("quil_app_tcp_failures_total", "app port"),
            new("quil_app_forwards_open", "app"),
            new("quil_app_schedules_failing", "app"),
            new("quil_app_database_bytes", "app"),
            new("quil_app_database_wal_bytes", "app"),
            new("quil_app_database_history_bytes", "app"),
            new("quil_app_database_history_limit_bytes", "app"),
            new("quil_app_database_damaged", "app"),
            new("quil_app_database_position", "app"),
            new("quil_app_database_replicating", "app"),
            new("quil_app_database_rounds_total", "app"),
            new("quil_app_database_round_seconds_total", "app"),
            new("quil_app_database_failures_total", "cause",
                "`cause` is `fenced`, `unavailable`, `unreplicable`, `toolarge`, `nospace` or `damaged`."),
            new("quil_app_volume_bytes", "app"),
            new("quil_app_volume_limit_bytes", "app"),
            new("quil_app_volume_files", "app"),
            new("quil_app_volume_history_bytes", "app"),
            new("quil_app_volume_standby_ready", "app"),
        ]),
        new("Chain and earnings", "8,000,000,000 units are 1 QUIL.",
        [
            new("quil_frame_height"),
            new("quil_final_frame", Remark: "Absent until the node knows one."),
            new("quil_frames_behind"),
            new("quil_earnings_units_total", Remark: "Absent while the ledger loads. A reorganisation can lower it."),
            new("quil_proofs_accepted_total"),
            new("quil_proofs_missed_total"),
        ]),
        new("VDF", "The verifiable delay function paces frames.",
        [
            new("quil_vdf_seconds", "stage", "`stage` is `discriminant`, `resume`, `square` or `prove`."),
            new("quil_vdf_squarings_per_second"),
            new("quil_vdf_selfcheck_failures_total"),
            new("quil_vdf_verify_total", "verdict"),
            new("quil_vdf_verify_seconds"),
            new("quil_vdf_discriminant_cache_total", "result"),
        ]),
        new("Peers and gossip", """
            The `blossomsub_` names are those of upstream BlossomSub. `bitmask` is a topic or a one-bit mask; masks with
            several bits are counted together as `multi`.
            """,
        [
            new("quil_peers"),
            new("quil_peer_score", "peer"),
            new("quil_connections_ended_total", "reason"),
            new("quil_inbound_refused_total", "reason"),
            new("blossomsub_graft_total", "bitmask"),
            new("blossomsub_prune_total", "bitmask"),
            new("blossomsub_validate_message_total", "bitmask"),
            new("blossomsub_deliver_message_total", "bitmask"),
            new("blossomsub_duplicate_message_total", "bitmask"),
            new("blossomsub_reject_message_total", "bitmask reason"),
            new("blossomsub_recv_rpc_total"),
            new("blossomsub_send_rpc_total"),
            new("blossomsub_drop_rpc_total", "reason", "`reason` is the queue: `own`, `forward` or `control`."),
            new("blossomsub_ihave_messages"),
            new("blossomsub_iwant_messages"),
            new("blossomsub_idontwant_messages"),
        ]),
        new("Mixnet", "None of these distinguishes real messages from cover traffic.",
        [
            new("quil_mix_anonymity_set"),
            new("quil_mix_batches_total", "result", "`result` is `mixed` or `aborted`."),
            new("quil_mix_blames_total"),
        ]),
        new("Actors", """
            `path` is an actor path, with `*` for numbered and generated names. The `class` of an undelivered message
            (a dead letter) is `StaleIncarnation` (the recipient has stopped), `UnknownPath` (there is no such actor),
            `Dropped` or `Unhandled`. The three counters exist from the start.
            """,
        [
            new("quil_actor_restarts_total"),
            new("quil_actor_deadletters_total", "class", "It only rises, so use this one for alerts."),
            new("quil_dead_letters_total", "class",
                "The list keeps the 256 most recent combinations of class, recipient, sender and type, so this value "
                + "can fall."),
            new("quil_actor_mailbox_depth", "path"),
            new("quil_actor_stash", "path"),
            new("quil_actor_mailbox_contention", "path"),
            new("quil_actor_mailbox_time", Remark: "In seconds, for one message in 64."),
            new("quil_actor_processing_time", Remark: "In seconds, for one message in 64."),
        ]),
    ];

    public static IEnumerable<Entry> All => Sections.SelectMany(section => section.Metrics);

    static string Code(IEnumerable<string> words) => string.Join(", ", words.Select(word => $"`{word}`"));
}
