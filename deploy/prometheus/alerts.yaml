# Alerts for Prometheus. Clusters that one Prometheus watches are told apart by the labels "cluster" and "namespace":
# give each cluster's targets one of them.
# Each alert has a test in alerts.test.yaml: promtool test rules deploy/prometheus/alerts.test.yaml
groups:
  - name: quorate
    rules:
      - alert: QuorateProcessDown
        expr: 'up{job=~"quorate.*"} == 0'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} does not respond'
          runbook: docs/operating/NODES.md#a-node-is-lost
      - alert: QuorateClusterDown
        expr: 'sum by (cluster, namespace, job) (up{job=~"quorate.*"}) == 0'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'No process of {{ $labels.job }} responds'
          runbook: docs/operating/OPERATIONS.md#what-is-wrong
      - alert: QuorateTargetsMissing
        # With service discovery, the series of a deleted pod disappears instead of becoming 0. The first half finds a job that had
        # targets in the last day. The second half finds nodes without any gateway, for however long.
        expr: |
          group by (cluster, namespace, job) (last_over_time(up{job=~"quorate.*"}[1d]))
          unless on (cluster, namespace, job) up{job=~"quorate.*"}
          or label_replace(
            group by (cluster, namespace) (up{job="quorate-nodes"})
            unless on (cluster, namespace) up{job=~"quorate.*", job!="quorate-nodes"},
            "job", "quorate-gateways", "", "")
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Prometheus finds no process of {{ $labels.job }}'
          runbook: docs/operating/OPERATIONS.md#what-is-wrong
      - alert: QuorateGroupWithoutLeader
        # A group counts if at least half of the nodes have it in their catalogs, since a node that is cut off still lists a removed
        # group. If no node reports a catalog, the groups of the last day count. A cluster without targets was taken down.
        expr: |
          (
            count by (cluster, namespace, group) (quorate_catalog_group)
            >= on (cluster, namespace) group_left count by (cluster, namespace) (quorate_catalog_group{group="meta"}) / 2
            or (
              max by (cluster, namespace, group) (quorate_group_has_leader)
              or max by (cluster, namespace, group) (max_over_time(quorate_group_has_leader[1d]))
              and on (cluster, namespace) up{job=~"quorate.*"}
            ) unless on (cluster, namespace) quorate_catalog_group
          ) unless on (cluster, namespace, group) quorate_group_has_leader == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'Raft group {{ $labels.group }} serves no writes, and only stale reads'
          runbook: docs/operating/RECOVERY.md#a-majority-is-lost
      - alert: QuorateFrequentElections
        # An impaired leader's handover counts. Planned transfers don't, so a rolling restart raises no alert.
        expr: 'sum by (cluster, namespace, group) (increase(quorate_group_leader_changes_total{cause=~"election|handover"}[15m])) > 3.5'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Raft group {{ $labels.group }} keeps losing its leader'
          runbook: docs/operating/PERFORMANCE.md#elections-are-frequent
      - alert: QuorateServerImpaired
        expr: 'quorate_impaired_seconds > 0'
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} is impaired: its resource "{{ $labels.resource }}" is slow or blocked'
          runbook: docs/operating/PERFORMANCE.md#a-node-is-impaired
      - alert: QuorateLogLarge
        # The log of a large group can reach 16 times the setting, because it is kept back to the previous snapshot.
        expr: 'quorate_group_log_bytes > ignoring (group) group_left 32 * quorate_snapshot_log_bytes'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The Raft log of {{ $labels.group }} on {{ $labels.instance }} has {{ $value | humanize1024 }}B'
          runbook: docs/operating/PERFORMANCE.md#a-log-is-large
      - alert: QuorateLinkBroken
        expr: 'quorate_broken_links > 0'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} reaches a running node only through another node'
          runbook: docs/operating/OPERATIONS.md#a-link-is-broken
      - alert: QuorateReplicaFailed
        expr: 'quorate_failed_replicas > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Replicas on {{ $labels.instance }} have stopped serving'
          runbook: docs/operating/NODES.md#a-replica-is-damaged
      - alert: QuorateShardsLost
        expr: 'max by (cluster, namespace) (quorate_damaged_tenants) > 0'
        labels: {severity: critical}
        annotations:
          summary: 'A recovery has lost shards of tenants, which do not serve'
          runbook: docs/operating/RECOVERY.md#a-tenant-has-lost-shards
      - alert: QuorateClusterReplaced
        expr: 'max by (cluster, namespace) (quorate_cluster_replaced) > 0'
        labels: {severity: critical}
        annotations:
          summary: 'A rebuild has replaced this cluster, which rejects all writes'
          runbook: docs/operating/REBUILD.md#the-old-cluster-returns
      - alert: QuorateDamageFound
        expr: 'increase(quorate_damage_found_total[1h]) > 0'
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has found damage in its {{ $labels.file }} files; check its disk and memory'
          runbook: docs/operating/NODES.md#a-replica-is-damaged
      - alert: QuorateReplicaBehind
        expr: 'max by (cluster, namespace, group) (quorate_group_applied_index_total) - on (cluster, namespace, group) group_right quorate_group_applied_index_total > 100000'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The replica of {{ $labels.group }} on {{ $labels.instance }} is far behind'
          runbook: docs/operating/PERFORMANCE.md#a-replica-lags
      - alert: QuorateCheckpointFailing
        expr: 'quorate_group_checkpoint_failing > 0'
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'The replica of {{ $labels.group }} on {{ $labels.instance }} writes no checkpoints'
          runbook: docs/operating/NODES.md#checkpoints-fail
      - alert: QuorateDiskFillsUp
        expr: 'quorate_disk_free_bytes / quorate_disk_total_bytes < 0.15 or quorate_store_disk_free_bytes / quorate_store_disk_total_bytes < 0.15'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has less than 15 % of its disk left'
          runbook: docs/operating/NODES.md#a-disk-is-full
      - alert: QuorateErrors
        expr: 'sum by (cluster, namespace) (rate(quorate_gateway_requests_total{status="5xx"}[5m])) / sum by (cluster, namespace) (rate(quorate_gateway_requests_total[5m])) > 0.01'
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'More than 1 % of all requests fail'
          runbook: docs/operating/OPERATIONS.md#what-is-wrong
      - alert: QuorateSlowWrites
        expr: 'histogram_quantile(0.99, sum by (cluster, namespace, le) (rate(quorate_gateway_request_duration_seconds_bucket{route="kv_write"}[5m]))) > 0.5'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'One write in a hundred takes longer than 0.5 s'
          runbook: docs/operating/PERFORMANCE.md#requests-are-slow
      - alert: QuorateSlowDisk
        expr: 'histogram_quantile(0.99, sum by (cluster, namespace, instance, le) (rate(quorate_log_sync_duration_seconds_bucket[5m]))) > 0.1'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} takes longer than 0.1 s to write its log to disk'
          runbook: docs/operating/PERFORMANCE.md#requests-are-slow
      - alert: QuorateRequestsRejected
        expr: 'sum by (cluster, namespace, queue) (rate(quorate_gateway_queue_refused_total[5m])) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Gateways reject requests: the queue {{ $labels.queue }} is full'
          runbook: docs/operating/PERFORMANCE.md#requests-are-slow
      - alert: QuorateGatewayNearlyFull
        expr: >-
          label_replace(quorate_gateway_connections / quorate_gateway_connections_limit, "resource", "connections", "", "") >= 0.9
          or label_replace(sum without (state) (quorate_gateway_watches) / quorate_gateway_watches_limit, "resource", "watches", "", "") >= 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its limit on {{ $labels.resource }}'
          runbook: docs/operating/PERFORMANCE.md#a-gateway-is-nearly-full
      - alert: QuorateMemoryBudgetFull
        expr: 'rate(quorate_memory_rejections_total{use=~"writes|responses|watches|leases"}[5m]) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} rejects requests: its memory budget has no room for {{ $labels.use }}'
          runbook: docs/operating/CAPACITY.md#memory-of-a-node
      - alert: QuorateIdempotencyKeysRejected
        expr: 'rate(quorate_group_request_id_rejections_total[5m]) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} rejects writes in group {{ $labels.group }}: it has no memory for more idempotency keys'
          runbook: docs/operating/CAPACITY.md#idempotency-keys
      - alert: QuorateCatalogStale
        expr: 'quorate_catalog_age_seconds > 10'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has a stale catalog, and rejects clients once it has expired'
          runbook: docs/operating/OPERATIONS.md#a-catalog-is-stale
      - alert: QuorateSettingsRejected
        expr: 'quorate_settings_rejected == 1'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has rejected its configuration file, and may not start with it'
          runbook: docs/reference/SETTINGS.md#reload
      - alert: QuorateClockSkew
        expr: 'abs(quorate_clock_skew_seconds) > 1'
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'The clock of {{ $labels.instance }} differs from the cluster time by more than a second'
          runbook: docs/operating/OPERATIONS.md#a-clock-is-wrong
      - alert: QuorateClockInDoubt
        expr: 'abs(quorate_clock_doubted_step_seconds) >= 600'
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'The cluster time has stepped at {{ $labels.instance }}; check the clocks before you restart a node'
          runbook: docs/operating/OPERATIONS.md#a-clock-is-wrong
      - alert: QuorateApiKeyExpires
        expr: 'max by (cluster, namespace) (quorate_api_keys_expiring) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'API keys that expire soon: {{ $value }}'
          runbook: docs/using/TENANTS.md#an-api-key-expires
      # The window bridges the restart of a gateway, until the instances have resumed their watches.
      - alert: QuorateDeliveryHalted
        expr: 'max by (cluster, namespace) (max_over_time(quorate_gateway_halted_deliveries[2m])) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'A delivery in stages is halted'
          runbook: docs/using/DELIVERY.md#find-a-halt
      - alert: QuorateCertificateExpires
        expr: 'quorate_tls_certificate_expiry_seconds - time() < 14 * 86400'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'The certificate chain of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          runbook: docs/operating/ROTATION.md#renew-certificates
      - alert: QuorateCertificateRejected
        expr: 'quorate_tls_files_refused == 1'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} can''t use its new certificate, and goes on with the old one'
          runbook: docs/operating/ROTATION.md#renew-certificates
      - alert: QuorateJobStalled
        expr: 'max by (cluster, namespace) (quorate_job_stalled_seconds) > 1800'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'A job has made no progress for {{ $value | humanizeDuration }}'
          runbook: docs/operating/OPERATIONS.md#a-job-does-not-end
      - alert: QuorateLocksStuck
        expr: 'max by (cluster, namespace, group) (quorate_group_txn_oldest_intent_seconds) > 10'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'A transaction has locked keys in {{ $labels.group }} for {{ $value | humanizeDuration }}'
          runbook: docs/operating/OPERATIONS.md#keys-stay-locked
      - alert: QuorateBackupMissing
        expr: 'max by (cluster, namespace) (max_over_time(quorate_backup_missing[5m])) > 0'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The cluster has no backup from which it could be rebuilt'
          runbook: docs/operating/BACKUP.md#findings
      - alert: QuorateBackupOverdue
        expr: 'max by (cluster, namespace) (quorate_backup_overdue_seconds) > 3600'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'A scheduled backup should have begun {{ $value | humanizeDuration }} ago'
          runbook: docs/operating/BACKUP.md#findings
      - alert: QuorateBackupFailed
        expr: 'max by (cluster, namespace) (quorate_backup_failed_schedules) > 0'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: 'The last scheduled backup of {{ $value }} tenants failed'
          runbook: docs/operating/BACKUP.md#findings
      # The windows of these two alerts bridge an election, until the new leader of meta has read the store.
      - alert: QuorateBackupUnusable
        expr: 'max by (cluster, namespace) (max_over_time(quorate_backup_damaged[5m]) + max_over_time(quorate_backup_key_missing[5m])) > 0'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} backups are damaged, or lack their key'
          runbook: docs/operating/BACKUP.md#findings
      - alert: QuorateArchiveDamaged
        expr: 'max by (cluster, namespace) (max_over_time(quorate_backup_archive_losses[5m])) > 0'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} files of the archive are damaged or missing'
          runbook: docs/operating/BACKUP.md#findings
      - alert: QuorateRestorePointOld
        expr: 'max by (cluster, namespace) (quorate_backup_lagging_tenants) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The newest changes of {{ $value }} tenants are not restorable'
          runbook: docs/operating/BACKUP.md#findings
      - alert: QuorateArchiveBehind
        expr: 'max by (cluster, namespace) (quorate_backup_archive_lag_seconds) > 900'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Changes of the last {{ $value | humanizeDuration }} can''t be restored'
          runbook: docs/operating/BACKUP.md#findings
      - alert: QuorateErasureOverdue
        expr: 'quorate_erasure_overdue_seconds > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Purged data should have left {{ $labels.instance }} {{ $value | humanizeDuration }} ago'
          runbook: SECURITY.md#erasure-of-purged-data
