# Alert rules for nodes scraped as the job "quil". See docs/operations/monitoring.md.
groups:
  - name: quil
    rules:
      - alert: QuilNodeDown
        expr: up{job="quil"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: QuilNodeNotReady
        expr: quil_ready == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot serve; quil status says why"
      - alert: QuilBlocksLost
        expr: quil_blocks_lost > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has lost blocks; quil fs check names the objects"
      - alert: QuilBlocksMissing
        expr: quil_blocks_missing > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has blocks that it cannot repair yet"
      - alert: QuilBlocksRepaired
        expr: increase(quil_blocks_repaired_total[1h]) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} repaired damaged blocks; check its disk"
      - alert: QuilDiskLow
        expr: quil_disk_free_bytes / quil_disk_size_bytes < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has less than 10 % of its disk free"
      - alert: QuilDiskFilling
        expr: predict_linear(quil_disk_free_bytes[6h], 86400) < 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will fill its disk within a day"
      - alert: QuilReplicationLag
        expr: quil_replication_lag_seconds > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} lags behind the other replicas"
      - alert: QuilCoverageLow
        expr: quil_shard_coverage_min < clamp_max(quil_members_active, 3)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} sees a shard with too few replicas"
      - alert: QuilMemberUnreachable
        expr: quil_members_reachable < quil_members_active or ignoring (check) quil_health{check="quorum"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach every member"
      - alert: QuilLearnerStuck
        expr: quil_learner == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not caught up on {{ $labels.part }}"
      - alert: QuilChainWarning
        expr: quil_health{check=~"finality|proofs"} > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has trouble with {{ $labels.check }}"
      - alert: QuilScrubOverdue
        expr: time() - quil_scrub_completed_timestamp_seconds > 7 * 86400 and increase(quil_scrub_bytes_total[1d]) == 0
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not completed a scrub for a week, and makes no progress"
      - alert: QuilStripesUnreadable
        expr: quil_storage_stripes_unreadable > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} reports objects that too few holders can serve"
      - alert: QuilStripesAtRisk
        expr: quil_storage_spare_pieces_min == 0 and quil_storage_stripes_degraded > 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} reports stripes that cannot lose another piece"
      - alert: QuilStorageWarning
        expr: quil_health{check="storage"} > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has trouble with holders; see quil storage status"
      - alert: QuilHoldersFilling
        expr: quil_storage_free_bytes < 0.1 * quil_storage_capacity_bytes
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has less than 10 % of its holders' capacity left"
      - alert: QuilNoRecoveryPoint
        expr: quil_storage_recovery_point_timestamp_seconds == 0 and quil_storage_stripes > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no recovery point; see quil account status"
      - alert: QuilBackupFailing
        expr: quil_health{check="backup"} > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} reports a failed, missed or damaged backup; see quil backup status"
      - alert: QuilMoneyEnding
        expr: (quil_storage_money_ends_timestamp_seconds > 0) - time() < 7 * 86400
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can pay its rented holders for less than a week"
      - alert: QuilServiceWarning
        expr: quil_health{check=~"apps|services|certificate|audit|ports|failover|limits|settings|token"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has trouble with {{ $labels.check }}; quil status says why"
  # These series appear with the first request, app, database or holder.
  - name: quil-workloads
    rules:
      - alert: QuilRequestsFailing
        expr: |
          sum by (instance, service) (rate(quil_gateway_requests_total{code=~"5.."}[5m]))
            / sum by (instance, service) (rate(quil_gateway_requests_total[5m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} fails over 5 % of its {{ $labels.service }} requests"
      - alert: QuilAppFailing
        expr: |
          sum by (app) (rate(quil_app_responses_total{status=~"5.."}[5m]))
            / sum by (app) (rate(quil_app_responses_total[5m])) > 0.05
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.app }} fails over 5 % of its requests; see quil app logs"
      - alert: QuilAppCrashing
        expr: sum by (app) (increase(quil_app_instance_failures_total[15m])) > 3
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.app }} crashes repeatedly; see quil app ps"
      - alert: QuilServiceDown
        expr: max by (app, service) (quil_app_service_up) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.service }} of {{ $labels.app }} is down or unhealthy; see quil app ps"
      - alert: QuilServiceCrashing
        expr: sum by (app, service) (increase(quil_app_service_restarts_total[15m])) > 3
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.service }} of {{ $labels.app }} restarts repeatedly; see quil app ps"
      - alert: QuilScheduleFailing
        expr: max by (app) (quil_app_schedules_failing) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "A scheduled command of {{ $labels.app }} has failed; see quil app show"
      - alert: QuilPortClosed
        expr: quil_app_tcp_listening == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not listen on port {{ $labels.port }}; see quil app show"
      - alert: QuilDatabaseNotReplicating
        expr: max by (app) (quil_app_database_replicating) == 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "The database or volume of {{ $labels.app }} takes no writes; see quil app show"
      - alert: QuilDatabaseFailed
        expr: increase(quil_app_database_failures_total{cause!~"fenced|unavailable"}[15m]) > 0
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} stopped an app for its database or volume: {{ $labels.cause }}"
      - alert: QuilHistoryDamaged
        expr: quil_app_database_damaged > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has the only intact copy of the data of {{ $labels.app }}; see quil app show"
      - alert: QuilDiskFaults
        expr: increase(quil_disk_faults_total[1h]) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} returned wrong bytes; check or replace it"
      - alert: QuilVolumeNearlyFull
        expr: quil_app_volume_bytes / quil_app_volume_limit_bytes > 0.8 or quil_app_volume_files > 800000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The volume of {{ $labels.app }} is over 80% of a limit; see quil app volume show"
      - alert: QuilVolumeWithoutStandby
        expr: max by (app) (quil_app_volume_standby_ready) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "A failover of {{ $labels.app }} would restore its whole volume first; see quil app volume show"
      - alert: QuilValidatorProblem
        expr: quil_validator_problem > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} may lose its seats; see `quil validator status`"
      - alert: QuilHolderProblem
        expr: quil_holder_problem > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} needs attention; see quil holder status"
      - alert: QuilHolderDamaged
        expr: quil_holder_pieces_damaged > 0 or quil_holder_deals_unprovable > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot read or prove some pieces; check its disk"
