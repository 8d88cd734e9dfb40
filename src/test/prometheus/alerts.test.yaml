# Run by .ci/check-alerts. LagSimulationTest runs the group alerts against the server's verdicts.
rule_files: [alerts.yaml]
tests:
  - name: eachRule_raisesItsOwnAlertOnceForAllServers
    interval: 1m
    input_series:
      - {series: 'whence_group_lag_offsets{instance="a",source="prod",group="stalled",topic="t"}', values: 120x20}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="stalled",topic="t",rule="stalled"}', values: 1x20}
      - {series: 'whence_group_lag_offsets{instance="a",source="prod",group="stopped",topic="t"}', values: 120x20}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="stopped",topic="t",rule="stopped"}', values: 1x20}
      - {series: 'whence_group_lag_offsets{instance="a",source="prod",group="growing",topic="t"}', values: 120x20}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="growing",topic="t",rule="growing"}', values: 1x20}
      - {series: 'whence_group_lag_uncommitted_offsets{instance="a",source="prod",group="no_commit",topic="t"}', values: 120x20}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="no_commit",topic="t",rule="no_commit"}', values: 1x20}
      - {series: 'whence_group_lag_retention_margin_seconds{instance="a",source="prod",group="near_retention",topic="t"}', values: 120x20}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="near_retention",topic="t",rule="near_retention"}', values: 1x20}
      - {series: 'whence_group_lag_seconds{instance="a",source="prod",group="behind",topic="t"}', values: 120x20}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="behind",topic="t",rule="behind"}', values: 1x20}
      - {series: 'whence_group_lag_offsets{instance="b",source="prod",group="stalled",topic="t"}', values: 120x20}
      - {series: 'whence_group_lag_violated{instance="b",source="prod",group="stalled",topic="t",rule="stalled"}', values: 1x20}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="stalled",topic="t",rule="stopped"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",source="prod"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="WhenceGroupStalled",group="stalled"}', value: 1}
          - {labels: '{alertname="WhenceGroupStopped",group="stopped"}', value: 1}
          - {labels: '{alertname="WhenceGroupLagGrows",group="growing"}', value: 1}
          - {labels: '{alertname="WhenceGroupHasNoCommit",group="no_commit"}', value: 1}
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",source="prod"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="WhenceGroupStalled",group="stalled"}', value: 1}
          - {labels: '{alertname="WhenceGroupStopped",group="stopped"}', value: 1}
          - {labels: '{alertname="WhenceGroupLagGrows",group="growing"}', value: 1}
          - {labels: '{alertname="WhenceGroupHasNoCommit",group="no_commit"}', value: 1}
          - {labels: '{alertname="WhenceGroupNearRetention",group="near_retention"}', value: 1}
          - {labels: '{alertname="WhenceGroupBehind",group="behind"}', value: 1}
    alert_rule_test:
      - alertname: WhenceGroupNearRetention
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, source: prod, group: near_retention, topic: t}
            exp_annotations:
              summary: Retention is about to delete unread records
              description: Group near_retention can lose unread records in 2m 0s, on topic t of source prod.
              runbook_url: docs/runbooks.md#whencegroupnearretention
  - name: serverIsReplaced_alertOutlastsAnUnknownVerdictButNotABetterOneOrTheGroup
    interval: 1m
    input_series:
      - {series: 'whence_group_lag_offsets{instance="a",source="prod",group="unknown",topic="t"}', values: 9x10 stale}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="unknown",topic="t",rule="stopped"}', values: 1x10 stale}
      - {series: 'whence_group_lag_offsets{instance="a",source="prod",group="fixed",topic="t"}', values: 9x10 stale}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="fixed",topic="t",rule="stopped"}', values: 1x10 stale}
      - {series: 'whence_group_lag_offsets{instance="a",source="prod",group="deleted",topic="t"}', values: 9x10 stale}
      - {series: 'whence_group_lag_violated{instance="a",source="prod",group="deleted",topic="t",rule="stopped"}', values: 1x10 stale}
      - {series: 'whence_group_lag_offsets{instance="b",source="prod",group="unknown",topic="t"}', values: _x15 9x100}
      - {series: 'whence_group_lag_offsets{instance="b",source="prod",group="fixed",topic="t"}', values: _x15 9x100}
      - {series: 'whence_group_lag_violated{instance="b",source="prod",group="fixed",topic="t",rule="stopped"}', values: _x16 0x100}
    promql_expr_test:
      - expr: count by (group) (ALERTS{alertstate="firing",source="prod"})
        eval_time: 14m
        exp_samples:
          - {labels: '{group="unknown"}', value: 1}
          - {labels: '{group="fixed"}', value: 1}
          - {labels: '{group="deleted"}', value: 1}
      - expr: count by (group) (ALERTS{alertstate="firing",source="prod"})
        eval_time: 22m
        exp_samples:
          - {labels: '{group="unknown"}', value: 1}
      - expr: count by (group) (ALERTS{alertstate="firing",source="prod"})
        eval_time: 110m
        exp_samples:
          - {labels: '{group="unknown"}', value: 1}
  - name: restartedServerNeverGetsAVerdict_alertsLastUntilTheOffsetsAreDeleted
    interval: 1m
    input_series:
      - {series: 'whence_group_lag_offsets{source="prod",group="evicted",topic="t"}', values: 9x500 stale}
      - {series: 'whence_group_lag_retention_margin_seconds{source="prod",group="evicted",topic="t"}', values: 9x10 stale}
      - {series: 'whence_group_lag_violated{source="prod",group="evicted",topic="t",rule="stalled"}', values: 1x10 stale}
      - {series: 'whence_group_lag_violated{source="prod",group="evicted",topic="t",rule="near_retention"}', values: 1x10 stale}
      - {series: 'whence_group_lag_offsets{source="prod",group="left",topic="t"}', values: 9x520}
      - {series: 'whence_group_lag_violated{source="prod",group="left",topic="t",rule="stalled"}', values: 1x5 0x5 stale}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing",source="prod"})
        eval_time: 500m
        exp_samples:
          - {labels: '{alertname="WhenceGroupStalled",group="evicted"}', value: 1}
          - {labels: '{alertname="WhenceGroupNearRetention",group="evicted"}', value: 1}
      - {expr: 'ALERTS{source="prod"}', eval_time: 512m, exp_samples: []}
  - name: restartedServerNeverGetsAVerdict_noCommitAlertLastsWhileThePartitionsAreAssigned
    interval: 1m
    input_series:
      - {series: 'whence_group_lag_uncommitted_offsets{source="prod",group="new",topic="t"}', values: 9x500 stale}
      - {series: 'whence_group_lag_violated{source="prod",group="new",topic="t",rule="no_commit"}', values: 1x10 stale}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",source="prod"})
        eval_time: 500m
        exp_samples:
          - {labels: '{alertname="WhenceGroupHasNoCommit"}', value: 1}
      - {expr: 'ALERTS{source="prod"}', eval_time: 512m, exp_samples: []}
  - name: runawayDownload_addsUpPurposesExceptFollowing
    interval: 1m
    input_series:
      - {series: 'whence_kafka_download_last_day_bytes{instance="a",source="prod",purpose="compaction"}', values: 40000000000x20}
      - {series: 'whence_kafka_download_last_day_bytes{instance="a",source="prod",purpose="lookup"}', values: 20000000000x20}
      - {series: 'whence_kafka_download_last_day_bytes{instance="b",source="prod",purpose="follow"}', values: 900000000000x20}
    alert_rule_test:
      - alertname: WhenceRunawayDownload
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, source: prod}
            exp_annotations:
              summary: A server is downloading a lot from Kafka
              description: a downloaded 60GB from source prod in 24 hours for backfills, compaction checks and lookups.
              runbook_url: docs/runbooks.md#whencerunawaydownload
  - name: oneTruncation_firesAtOnceAndEndsAfterTenMinutes
    interval: 1m
    input_series:
      - {series: 'whence_kafka_truncations_total{instance="a",source="prod"}', values: 0x4 1x20}
    alert_rule_test:
      - {alertname: WhenceKafkaTruncated, eval_time: 4m, exp_alerts: []}
      - alertname: WhenceKafkaTruncated
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, source: prod}
            exp_annotations:
              summary: Kafka lost acknowledged records
              description: 'a: a leader of source prod truncated a partition.'
              runbook_url: docs/runbooks.md#whencekafkatruncated
      - {alertname: WhenceKafkaTruncated, eval_time: 16m, exp_alerts: []}
  - name: segmentsOnDisk_raiseNoAlertUnlessTheHeapIsTooSmall
    interval: 1m
    input_series:
      - {series: 'whence_preload_segments_unloaded{instance="normal"}', values: 5000x70}
      - {series: 'whence_preload_bytes{instance="normal"}', values: 94x70}
      - {series: 'whence_preload_budget_bytes{instance="normal"}', values: 100x70}
      - {series: 'whence_preload_summary_bytes{instance="normal"}', values: 70x70}
      - {series: 'whence_preload_summary_limit_bytes{instance="normal"}', values: 100x70}
      - {series: 'whence_preload_summary_bytes{instance="segments"}', values: 80x70}
      - {series: 'whence_preload_summary_limit_bytes{instance="segments"}', values: 100x70}
      - {series: 'whence_preload_bytes{instance="partitions"}', values: 110x70}
      - {series: 'whence_preload_budget_bytes{instance="partitions"}', values: 100x70}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",instance!=""})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="WhenceIndexesNotInMemory",instance="segments"}', value: 1}
          - {labels: '{alertname="WhenceIndexesNotInMemory",instance="partitions"}', value: 1}
  - name: kafkaCredentials_alertOnlyWhenExpiringOrRejected
    interval: 1m
    input_series:
      - {series: 'whence_kafka_client_certificate_expires_seconds{source="due"}', values: 86400x20}
      - {series: 'whence_kafka_client_certificate_expires_seconds{source="fine"}', values: 864000x20}
      - {series: 'whence_kafka_client_reload_failing{source="invalid"}', values: 1x20}
      - {series: 'whence_kafka_client_reload_failing{source="fine"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname, source) (ALERTS{alertstate="firing",source!=""})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="WhenceKafkaCertificateExpires",source="due"}', value: 1}
          - {labels: '{alertname="WhenceKafkaCredentialsNotReloaded",source="invalid"}', value: 1}
