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
        expr: quil_members_reachable < quil_members_active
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
        expr: time() - quil_scrub_completed_timestamp_seconds > 7 * 86400
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not completed a scrub for a week"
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
