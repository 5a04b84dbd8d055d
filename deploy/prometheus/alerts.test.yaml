# Each alert fires when it should: promtool test rules deploy/prometheus/alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 30s
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate-nodes",instance="n1"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateProcessDown
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate-nodes, instance: n1}
            exp_annotations:
              summary: 'n1 does not respond'
              runbook: docs/operating/NODES.md#a-node-is-lost
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate-nodes",instance="n1"}', values: '0x20'}
      - {series: 'up{job="quorate-nodes",instance="n2"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateClusterDown
        exp_alerts:
          - exp_labels: {severity: critical, job: quorate-nodes}
            exp_annotations:
              summary: 'No process of quorate-nodes responds'
              runbook: docs/operating/OPERATIONS.md#what-is-wrong
  # All gateway pods of cluster a are gone, and all node pods of b. In c, a gateway's pod was replaced.
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate-nodes",cluster="a",instance="n1"}', values: '1x20'}
      - {series: 'up{job="quorate-gateways",cluster="a",instance="g1"}', values: '1x5 stale'}
      - {series: 'up{job="quorate-nodes",cluster="b",instance="n1"}', values: '1x5 stale'}
      - {series: 'up{job="quorate-gateways",cluster="b",instance="g1"}', values: '1x20'}
      - {series: 'up{job="quorate-nodes",cluster="c",instance="n1"}', values: '1x20'}
      - {series: 'up{job="quorate-gateways",cluster="c",instance="g1"}', values: '1x5 stale'}
      - {series: 'up{job="quorate-gateways",cluster="c",instance="g2"}', values: '_x5 1x15'}
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorateTargetsMissing
        exp_alerts: []
      - eval_time: 15m
        alertname: QuorateTargetsMissing
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a, job: quorate-gateways}
            exp_annotations:
              summary: 'Prometheus finds no process of quorate-gateways'
              runbook: docs/operating/OPERATIONS.md#what-is-wrong
          - exp_labels: {severity: critical, cluster: b, job: quorate-nodes}
            exp_annotations:
              summary: 'Prometheus finds no process of quorate-nodes'
              runbook: docs/operating/OPERATIONS.md#what-is-wrong
  # The gateways have been gone for longer than a day.
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate-nodes",cluster="a",instance="n1"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateTargetsMissing
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a, job: quorate-gateways}
            exp_annotations:
              summary: 'Prometheus finds no process of quorate-gateways'
              runbook: docs/operating/OPERATIONS.md#what-is-wrong
  - interval: 1m
    input_series:
      - {series: 'quorate_group_has_leader{group="g1",instance="n1"}', values: '0x20'}
      - {series: 'quorate_group_has_leader{group="g1",instance="n2"}', values: '0x20'}
      - {series: 'quorate_group_has_leader{group="g2",instance="n1"}', values: '1x20'}
      - {series: 'quorate_group_has_leader{group="g2",instance="n2"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateGroupWithoutLeader
        exp_alerts:
          - exp_labels: {severity: critical, group: g1}
            exp_annotations:
              summary: 'Raft group g1 serves no writes, and only stale reads'
              runbook: docs/operating/RECOVERY.md#a-majority-is-lost
  # Another cluster's group of the same name hides nothing.
  - interval: 1m
    input_series:
      - {series: 'quorate_group_has_leader{cluster="a",group="g1",instance="n1"}', values: '0x20'}
      - {series: 'quorate_group_has_leader{cluster="b",group="g1",instance="n1"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateGroupWithoutLeader
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a, group: g1}
            exp_annotations:
              summary: 'Raft group g1 serves no writes, and only stale reads'
              runbook: docs/operating/RECOVERY.md#a-majority-is-lost
  # All replicas of g1 are lost. g2 was removed, which n3 has missed.
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate-nodes",instance="n1"}', values: '1x20'}
      - {series: 'quorate_catalog_group{group="meta",instance="n1"}', values: '1x20'}
      - {series: 'quorate_catalog_group{group="meta",instance="n2"}', values: '1x20'}
      - {series: 'quorate_catalog_group{group="meta",instance="n3"}', values: '1x20'}
      - {series: 'quorate_catalog_group{group="g1",instance="n1"}', values: '1x20'}
      - {series: 'quorate_catalog_group{group="g1",instance="n2"}', values: '1x20'}
      - {series: 'quorate_catalog_group{group="g1",instance="n3"}', values: '1x20'}
      - {series: 'quorate_catalog_group{group="g2",instance="n1"}', values: '1x5 stale'}
      - {series: 'quorate_catalog_group{group="g2",instance="n2"}', values: '1x5 stale'}
      - {series: 'quorate_catalog_group{group="g2",instance="n3"}', values: '1x20'}
      - {series: 'quorate_group_has_leader{group="meta",instance="n1"}', values: '1x20'}
      - {series: 'quorate_group_has_leader{group="g1",instance="n4"}', values: '1x5 stale'}
      - {series: 'quorate_group_has_leader{group="g2",instance="n1"}', values: '1x5 stale'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateGroupWithoutLeader
        exp_alerts:
          - exp_labels: {severity: critical, group: g1}
            exp_annotations:
              summary: 'Raft group g1 serves no writes, and only stale reads'
              runbook: docs/operating/RECOVERY.md#a-majority-is-lost
  # All nodes with g1 are lost; g2 has moved; cluster b was taken down.
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate-nodes",cluster="a",instance="n1"}', values: '1x5 0x15'}
      - {series: 'up{job="quorate-nodes",cluster="a",instance="n2"}', values: '1x20'}
      - {series: 'quorate_group_has_leader{cluster="a",group="g1",instance="n1"}', values: '1x5 stale'}
      - {series: 'quorate_group_has_leader{cluster="a",group="g2",instance="n1"}', values: '1x5 stale'}
      - {series: 'quorate_group_has_leader{cluster="a",group="g2",instance="n2"}', values: '_x5 1x15'}
      - {series: 'up{job="quorate-nodes",cluster="b",instance="n1"}', values: '1x5 stale'}
      - {series: 'quorate_group_has_leader{cluster="b",group="g1",instance="n1"}', values: '1x5 stale'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateGroupWithoutLeader
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a, group: g1}
            exp_annotations:
              summary: 'Raft group g1 serves no writes, and only stale reads'
              runbook: docs/operating/RECOVERY.md#a-majority-is-lost
  - interval: 1m
    input_series:
      - {series: 'quorate_damage_found_total{file="store",instance="n1"}', values: '0x9 1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorateDamageFound
        exp_alerts: []
      - eval_time: 15m
        alertname: QuorateDamageFound
        exp_alerts:
          - exp_labels: {severity: warning, file: store, instance: n1}
            exp_annotations:
              summary: 'n1 has found damage in its store files; check its disk and memory'
              runbook: docs/operating/NODES.md#a-replica-is-damaged
  - interval: 1m
    input_series:
      - {series: 'quorate_cluster_replaced{instance="n1"}', values: '0x4 1x5'}
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorateClusterReplaced
        exp_alerts: []
      - eval_time: 6m
        alertname: QuorateClusterReplaced
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 'A rebuild has replaced this cluster, which rejects all writes'
              runbook: docs/operating/REBUILD.md#the-old-cluster-returns
  - interval: 1m
    input_series:
      - {series: 'quorate_damaged_tenants{instance="n1"}', values: '0x4 1x5'}
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorateShardsLost
        exp_alerts: []
      - eval_time: 6m
        alertname: QuorateShardsLost
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 'A recovery has lost shards of tenants, which do not serve'
              runbook: docs/operating/RECOVERY.md#a-tenant-has-lost-shards
  - interval: 1m
    input_series:
      - {series: 'quorate_failed_replicas{instance="n1"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateReplicaFailed
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'Replicas on n1 have stopped serving'
              runbook: docs/operating/NODES.md#a-replica-is-damaged
  - interval: 1m
    input_series:
      - {series: 'quorate_group_applied_index_total{group="g1",instance="n1"}', values: '500000x40'}
      - {series: 'quorate_group_applied_index_total{group="g1",instance="n2"}', values: '10x40'}
    alert_rule_test:
      - eval_time: 18m
        alertname: QuorateReplicaBehind
        exp_alerts:
          - exp_labels: {severity: warning, group: g1, instance: n2}
            exp_annotations:
              summary: 'The replica of g1 on n2 is far behind'
              runbook: docs/operating/PERFORMANCE.md#a-replica-lags
  - interval: 1m
    input_series:
      - {series: 'quorate_group_checkpoint_failing{group="g1", instance="n2"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateCheckpointFailing
        exp_alerts:
          - exp_labels: {severity: warning, group: g1, instance: n2}
            exp_annotations:
              summary: 'The replica of g1 on n2 writes no checkpoints'
              runbook: docs/operating/NODES.md#checkpoints-fail
  - interval: 1m
    input_series:
      - {series: 'quorate_disk_free_bytes{instance="n1"}', values: '10x20'}
      - {series: 'quorate_disk_total_bytes{instance="n1"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateDiskFillsUp
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'n1 has less than 15 % of its disk left'
              runbook: docs/operating/NODES.md#a-disk-is-full
  - interval: 1m
    input_series:
      - {series: 'quorate_store_disk_free_bytes{instance="n1"}', values: '10x20'}
      - {series: 'quorate_store_disk_total_bytes{instance="n1"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateDiskFillsUp
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'n1 has less than 15 % of its disk left'
              runbook: docs/operating/NODES.md#a-disk-is-full
  - interval: 1m
    input_series:
      - {series: 'quorate_gateway_requests_total{status="5xx"}', values: '0+10x40'}
      - {series: 'quorate_gateway_requests_total{status="2xx"}', values: '0+100x40'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateErrors
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 'More than 1 % of all requests fail'
              runbook: docs/operating/OPERATIONS.md#what-is-wrong
  - interval: 1m
    input_series:
      - {series: 'quorate_gateway_request_duration_seconds_bucket{route="kv_write",le="0.5"}', values: '0+50x40'}
      - {series: 'quorate_gateway_request_duration_seconds_bucket{route="kv_write",le="1.0"}', values: '0+100x40'}
      - {series: 'quorate_gateway_request_duration_seconds_bucket{route="kv_write",le="+Inf"}', values: '0+100x40'}
    alert_rule_test:
      - eval_time: 18m
        alertname: QuorateSlowWrites
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'One write in a hundred takes longer than 0.5 s'
              runbook: docs/operating/PERFORMANCE.md#requests-are-slow
  - interval: 1m
    input_series:
      - {series: 'quorate_log_sync_duration_seconds_bucket{instance="n1",le="0.1"}', values: '0+50x40'}
      - {series: 'quorate_log_sync_duration_seconds_bucket{instance="n1",le="1.0"}', values: '0+100x40'}
      - {series: 'quorate_log_sync_duration_seconds_bucket{instance="n1",le="+Inf"}', values: '0+100x40'}
    alert_rule_test:
      - eval_time: 18m
        alertname: QuorateSlowDisk
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'n1 takes longer than 0.1 s to write its log to disk'
              runbook: docs/operating/PERFORMANCE.md#requests-are-slow
  - interval: 1m
    input_series:
      - {series: 'quorate_gateway_queue_refused_total{queue="write"}', values: '0+5x40'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateRequestsRejected
        exp_alerts:
          - exp_labels: {severity: warning, queue: write}
            exp_annotations:
              summary: 'Gateways reject requests: the queue write is full'
              runbook: docs/operating/PERFORMANCE.md#requests-are-slow
  - interval: 1m
    input_series:
      - {series: 'quorate_memory_rejections_total{instance="n1",use="writes"}', values: '0+5x40'}
      - {series: 'quorate_memory_rejections_total{instance="n1",use="replication"}', values: '0+5x40'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateMemoryBudgetFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1, use: writes}
            exp_annotations:
              summary: 'n1 rejects requests: its memory budget has no room for writes'
              runbook: docs/operating/CAPACITY.md#memory-of-a-node
  - interval: 1m
    input_series:
      - {series: 'quorate_group_request_id_rejections_total{instance="n1",group="g1"}', values: '0+5x40'}
      - {series: 'quorate_group_request_id_rejections_total{instance="n1",group="g2"}', values: '7x40'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateIdempotencyKeysRejected
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1, group: g1}
            exp_annotations:
              summary: 'n1 rejects writes in group g1: it has no memory for more idempotency keys'
              runbook: docs/operating/CAPACITY.md#idempotency-keys
  - interval: 1m
    input_series:
      - {series: 'quorate_catalog_age_seconds{instance="n1"}', values: '0+60x20'}
      - {series: 'quorate_catalog_age_seconds{instance="n2"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateCatalogStale
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'n1 has a stale catalog, and rejects clients once it has expired'
              runbook: docs/operating/OPERATIONS.md#a-catalog-is-stale
  - interval: 1m
    input_series:
      - {series: 'quorate_settings_rejected{instance="n1"}', values: '1x20'}
      - {series: 'quorate_settings_rejected{instance="n2"}', values: '1x10 0x10'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateSettingsRejected
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'n1 has rejected its configuration file, and may not start with it'
              runbook: docs/reference/SETTINGS.md#reload
  - interval: 1m
    input_series:
      - {series: 'quorate_clock_skew_seconds{instance="n1"}', values: '-1.5x20'}
      - {series: 'quorate_clock_skew_seconds{instance="n2"}', values: '0.5x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateClockSkew
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'The clock of n1 differs from the cluster time by more than a second'
              runbook: docs/operating/OPERATIONS.md#a-clock-is-wrong
  - interval: 1m
    input_series:
      - {series: 'quorate_clock_doubted_step_seconds{instance="n1"}', values: '-3600x20'}
      - {series: 'quorate_clock_doubted_step_seconds{instance="n2"}', values: '30x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateClockInDoubt
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'The cluster time has stepped at n1; check the clocks before you restart a node'
              runbook: docs/operating/OPERATIONS.md#a-clock-is-wrong
  - interval: 1m
    input_series:
      - {series: 'quorate_tls_certificate_expiry_seconds{instance="n1"}', values: '86400x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'The certificate chain of n1 expires in 23h 45m 0s'
              runbook: docs/operating/ROTATION.md#renew-certificates
  - interval: 1m
    input_series:
      - {series: 'quorate_tls_files_refused{instance="n1"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateCertificateRejected
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'n1 can''t use its new certificate, and goes on with the old one'
              runbook: docs/operating/ROTATION.md#renew-certificates
  - interval: 1m
    input_series:
      - {series: 'quorate_job_stalled_seconds{instance="n1"}', values: '0+60x40'}
      - {series: 'quorate_job_stalled_seconds{instance="n2"}', values: '0x40'}
    alert_rule_test:
      - eval_time: 30m
        alertname: QuorateJobStalled
        exp_alerts: []
      - eval_time: 35m
        alertname: QuorateJobStalled
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'A job has made no progress for 35m 0s'
              runbook: docs/operating/OPERATIONS.md#a-job-does-not-end
  - interval: 1m
    input_series:
      - {series: 'quorate_group_txn_oldest_intent_seconds{instance="n1",group="g2"}', values: '0+60x5'}
      - {series: 'quorate_group_txn_oldest_intent_seconds{instance="n2",group="g2"}', values: '0x5'}
      - {series: 'quorate_group_txn_oldest_intent_seconds{instance="n1",group="g3"}', values: '0 12 0 1 1 1'}
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorateLocksStuck
        exp_alerts: []
      - eval_time: 2m
        alertname: QuorateLocksStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g2}
            exp_annotations:
              summary: 'A transaction has locked keys in g2 for 2m 0s'
              runbook: docs/operating/OPERATIONS.md#keys-stay-locked
  - interval: 1m
    input_series:
      - {series: 'quorate_backup_missing{instance="n1"}', values: '1x8 0x21'}
      - {series: 'quorate_backup_missing{instance="n2"}', values: '0x10 1x9 0x9'}
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorateBackupMissing
      - eval_time: 18m
        alertname: QuorateBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'The cluster has no backup from which it could be rebuilt'
              runbook: docs/operating/BACKUP.md#findings
      - eval_time: 28m
        alertname: QuorateBackupMissing
  - interval: 1m
    input_series:
      - {series: 'quorate_backup_overdue_seconds{instance="n1"}', values: '4000x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'A scheduled backup should have begun 1h 6m 40s ago'
              runbook: docs/operating/BACKUP.md#findings
  - interval: 1m
    input_series:
      - {series: 'quorate_backup_failed_schedules{instance="n1"}', values: '2x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateBackupFailed
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'The last scheduled backup of 2 tenants failed'
              runbook: docs/operating/BACKUP.md#findings
  - interval: 1m
    input_series:
      - {series: 'quorate_backup_damaged{instance="n1"}', values: '2x13 0x6'}
      - {series: 'quorate_backup_key_missing{instance="n1"}', values: '2x13 0x6'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateBackupUnusable
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: '4 backups are damaged, or lack their key'
              runbook: docs/operating/BACKUP.md#findings
  - interval: 1m
    input_series:
      - {series: 'quorate_backup_archive_losses{instance="n1"}', values: '2x13 0x6'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateArchiveDamaged
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: '2 files of the archive are damaged or missing'
              runbook: docs/operating/BACKUP.md#findings
  - interval: 1m
    input_series:
      - {series: 'quorate_backup_lagging_tenants{instance="n1"}', values: '2x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateRestorePointOld
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'The newest changes of 2 tenants are not restorable'
              runbook: docs/operating/BACKUP.md#findings
  - interval: 1m
    input_series:
      - {series: 'quorate_backup_archive_lag_seconds{instance="n1"}', values: '1000x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateArchiveBehind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'Changes of the last 16m 40s can''t be restored'
              runbook: docs/operating/BACKUP.md#findings
  - interval: 1m
    input_series:
      - {series: 'quorate_broken_links{instance="n1"}', values: '1x5'}
      - {series: 'quorate_broken_links{instance="n3"}', values: '0x5'}
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorateLinkBroken
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'n1 reaches a running node only through another node'
              runbook: docs/operating/OPERATIONS.md#a-link-is-broken
  - interval: 1m
    input_series:
      - {series: 'quorate_erasure_overdue_seconds{instance="n1"}', values: '1000x20'}
      - {series: 'quorate_erasure_overdue_seconds{instance="n2"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateErasureOverdue
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: 'Purged data should have left n1 16m 40s ago'
              runbook: SECURITY.md#erasure-of-purged-data
  - interval: 1m
    input_series:
      - {series: 'quorate_api_keys_expiring{instance="n1"}', values: '2x20'}
      - {series: 'quorate_api_keys_expiring{instance="n2"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: QuorateApiKeyExpires
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'API keys that expire soon: 2'
              runbook: docs/using/TENANTS.md#an-api-key-expires
  - interval: 1m
    input_series:
      - {series: 'quorate_group_leader_changes_total{instance="n1", group="g1", cause="election"}', values: '0 1 1 2 2 3x10'}
      - {series: 'quorate_group_leader_changes_total{instance="n2", group="g1", cause="election"}', values: '0 0 1 1 2x11'}
      - {series: 'quorate_group_leader_changes_total{instance="n1", group="g2", cause="election"}', values: '0 1x14'}
      - {series: 'quorate_group_leader_changes_total{instance="n1", group="g2", cause="transfer"}', values: '0+1x15'}
      - {series: 'quorate_group_leader_changes_total{instance="n1", group="g3", cause="handover"}', values: '0 1 2 3 4x11'}
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorateFrequentElections
        exp_alerts:
          - exp_labels: {severity: warning, group: g1}
            exp_annotations:
              summary: 'Raft group g1 keeps losing its leader'
              runbook: docs/operating/PERFORMANCE.md#elections-are-frequent
          - exp_labels: {severity: warning, group: g3}
            exp_annotations:
              summary: 'Raft group g3 keeps losing its leader'
              runbook: docs/operating/PERFORMANCE.md#elections-are-frequent
  # The disk of n1 hangs, and n2 has had a short lack of CPU time.
  - interval: 30s
    input_series:
      - {series: 'quorate_impaired_seconds{instance="n1", resource="disk"}', values: '0 12+30x4'}
      - {series: 'quorate_impaired_seconds{instance="n1", resource="cpu"}', values: '0x5'}
      - {series: 'quorate_impaired_seconds{instance="n2", resource="cpu"}', values: '0 0 12 0x2'}
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorateServerImpaired
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1, resource: disk}
            exp_annotations:
              summary: 'n1 is impaired: its resource "disk" is slow or blocked'
              runbook: docs/operating/PERFORMANCE.md#a-node-is-impaired
  - interval: 1m
    input_series:
      - {series: 'quorate_snapshot_log_bytes{instance="n1"}', values: '67108864x20'}
      - {series: 'quorate_group_log_bytes{instance="n1", group="g1"}', values: '3221225472x20'}
      - {series: 'quorate_group_log_bytes{instance="n1", group="g2"}', values: '1073741824x20'}
    alert_rule_test:
      - eval_time: 18m
        alertname: QuorateLogLarge
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1, group: g1}
            exp_annotations:
              summary: 'The Raft log of g1 on n1 has 3GiB'
              runbook: docs/operating/PERFORMANCE.md#a-log-is-large
  # In the cluster a, a halt outlasts the restart of its gateway. In b, a revert ends the halt after a minute.
  - interval: 1m
    input_series:
      - {series: 'quorate_gateway_halted_deliveries{cluster="a", instance="gw1"}', values: '1x3 0 1x5'}
      - {series: 'quorate_gateway_halted_deliveries{cluster="b", instance="gw2"}', values: '0x4 1 1 0x3'}
    alert_rule_test:
      - eval_time: 7m
        alertname: QuorateDeliveryHalted
        exp_alerts:
          - exp_labels: {severity: warning, cluster: a}
            exp_annotations:
              summary: 'A delivery in stages is halted'
              runbook: docs/using/DELIVERY.md#find-a-halt
  # The gateway gw1 is short of connections and gw2 of watches. The gateway gw3 was full for only three minutes.
  - interval: 1m
    input_series:
      - {series: 'quorate_gateway_connections{instance="gw1"}', values: '9000x10'}
      - {series: 'quorate_gateway_connections{instance="gw2"}', values: '8999x10'}
      - {series: 'quorate_gateway_connections{instance="gw3"}', values: '0x4 10000x5'}
      - {series: 'quorate_gateway_connections_limit{instance="gw1"}', values: '10000x10'}
      - {series: 'quorate_gateway_connections_limit{instance="gw2"}', values: '10000x10'}
      - {series: 'quorate_gateway_connections_limit{instance="gw3"}', values: '10000x10'}
      - {series: 'quorate_gateway_watches{instance="gw2", state="live"}', values: '800x10'}
      - {series: 'quorate_gateway_watches{instance="gw2", state="behind"}', values: '150x10'}
      - {series: 'quorate_gateway_watches_limit{instance="gw2"}', values: '1000x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: QuorateGatewayNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: gw1, resource: connections}
            exp_annotations:
              summary: 'gw1 uses 90% of its limit on connections'
              runbook: docs/operating/PERFORMANCE.md#a-gateway-is-nearly-full
          - exp_labels: {severity: warning, instance: gw2, resource: watches}
            exp_annotations:
              summary: 'gw2 uses 95% of its limit on watches'
              runbook: docs/operating/PERFORMANCE.md#a-gateway-is-nearly-full
