# Alerts for the Prometheus Operator. Without the operator, use the contents of spec as a rules file. The runbooks are
# in docs/runbooks.md; a test checks every metric, label and link.
# increase() misses increments before the first scrape, so counters that startup can raise have a second term for the
# first hour. Group alerts fire once per deployment (namespace and job), because every server reports the same groups.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: whence
  labels:
    app.kubernetes.io/name: whence
spec:
  groups:
    - name: whence
      rules:
        - alert: WhenceDown
          expr: 'up{job=~".*whence.*"} == 0 or absent(up{job=~".*whence.*"})'
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: 'A Whence server is down'
            description: 'No successful scrape of {{ or $labels.instance "any server" }} for 2 minutes.'
            runbook_url: 'docs/runbooks.md#whencedown'
        - alert: WhenceNotLoaded
          expr: 'whence_preload_ready == 0'
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: 'Index preloading is slow'
            description: '{{ $labels.instance }} has been loading its time indexes for 15 minutes and is not ready.'
            runbook_url: 'docs/runbooks.md#whencenotloaded'
        - alert: WhenceFaults
          expr: 'increase(whence_faults_total[10m]) > 0'
          for: 0m
          labels:
            severity: critical
          annotations:
            summary: 'Calls are failing with internal errors'
            description: '{{ $labels.instance }}: {{ $labels.rpc }} failed {{ $value | humanize }} times in 10 minutes. Check the ERROR logs.'
            runbook_url: 'docs/runbooks.md#whencefaults'
        - alert: WhenceCallsUnavailable
          expr: 'sum by (instance) (rate(whence_calls_seconds_count{status="UNAVAILABLE",rpc!~"WatchTimestamp|StreamResolveTimestamp|ExportRecords|other"}[5m])) / sum by (instance) (rate(whence_calls_seconds_count{rpc!~"WatchTimestamp|StreamResolveTimestamp|ExportRecords|other"}[5m])) > 0.01'
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: 'Calls are failing with UNAVAILABLE'
            description: '{{ $labels.instance }}: {{ $value | humanizePercentage }} of unary calls are failing.'
            runbook_url: 'docs/runbooks.md#whencecallsunavailable'
        - alert: WhenceDeadlinesPass
          expr: 'sum by (instance, rpc) (rate(whence_calls_seconds_count{status="DEADLINE_EXCEEDED",rpc!~"WatchTimestamp|StreamResolveTimestamp|ExportRecords|other"}[5m])) / sum by (instance, rpc) (rate(whence_calls_seconds_count{rpc!~"WatchTimestamp|StreamResolveTimestamp|ExportRecords|other"}[5m])) > 0.01'
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: 'Calls are exceeding their deadlines'
            description: '{{ $labels.instance }}: {{ $value | humanizePercentage }} of {{ $labels.rpc }} calls are timing out.'
            runbook_url: 'docs/runbooks.md#whencedeadlinespass'
        - alert: WhenceLookupsSlow
          expr: 'histogram_quantile(0.99, sum by (instance, le) (rate(whence_calls_seconds_bucket{rpc="ResolveTimestamp"}[5m]))) > 0.1'
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: 'Lookups are slow'
            description: '{{ $labels.instance }}: ResolveTimestamp p99 latency is {{ $value | humanizeDuration }}.'
            runbook_url: 'docs/runbooks.md#whencelookupsslow'
        - alert: WhenceOverloaded
          expr: 'sum by (instance) (rate(whence_overloads_total[5m])) > 0'
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: 'The server is overloaded'
            description: '{{ $labels.instance }} is rejecting {{ $value | humanize }} calls per second.'
            runbook_url: 'docs/runbooks.md#whenceoverloaded'
        - alert: WhencePartitionsFail
          expr: 'sum by (instance, rpc) (rate(whence_answers_total{outcome="failed"}[5m])) / sum by (instance, rpc) (rate(whence_answers_total[5m])) > 0.01'
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: 'Partition lookups are failing'
            description: '{{ $labels.instance }}: {{ $value | humanizePercentage }} of {{ $labels.rpc }} results are errors.'
            runbook_url: 'docs/runbooks.md#whencepartitionsfail'
        - alert: WhenceIndexesNotInMemory
          expr: 'whence_preload_summary_bytes >= 0.75 * whence_preload_summary_limit_bytes or whence_preload_bytes > whence_preload_budget_bytes'
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: 'The heap is too small for the number of segments or partitions'
            description: '{{ $labels.instance }}: add heap or nodes, or index less.'
            runbook_url: 'docs/runbooks.md#whenceindexesnotinmemory'
        - alert: WhenceIndexesFail
          expr: 'increase(whence_preload_failures_total[1h]) > 0 or whence_preload_failures_total > 0 and on (job, instance) process_uptime_seconds < 3600'
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'Time indexes failed to load'
            description: '{{ $labels.instance }}: check the WARN logs for the affected files.'
            runbook_url: 'docs/runbooks.md#whenceindexesfail'
        - alert: WhenceIndexesRebuilt
          expr: 'increase(whence_preload_rebuilds_total[1h]) > 0 or whence_preload_rebuilds_total > 0 and on (job, instance) process_uptime_seconds < 3600'
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'Missing or corrupt time indexes were rebuilt'
            description: '{{ $labels.instance }}: check the WARN logs for the affected files.'
            runbook_url: 'docs/runbooks.md#whenceindexesrebuilt'
        - alert: WhenceFlushesSlow
          expr: 'histogram_quantile(0.99, sum by (instance, le) (rate(whence_log_flush_seconds_bucket[5m]))) > 0.1'
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: 'Disk flushes are slow'
            description: '{{ $labels.instance }}: p99 flush latency is {{ $value | humanizeDuration }}, which delays appends and commits.'
            runbook_url: 'docs/runbooks.md#whenceflushesslow'
        - alert: WhenceStorageFails
          expr: 'sum by (instance, result) (increase(whence_commits_total{result=~"storage_error|storage_full"}[10m])) > 0 or sum by (instance, result) (increase(whence_appends_total{result=~"storage_error|storage_full"}[10m])) > 0'
          for: 0m
          labels:
            severity: critical
          annotations:
            summary: 'Commits or appends cannot be written'
            description: '{{ $labels.instance }}: writes are failing with {{ $labels.result }}. Check the disk.'
            runbook_url: 'docs/runbooks.md#whencestoragefails'
        - alert: WhenceLogDamaged
          expr: 'whence_log_damages > 0'
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: 'A log is corrupt'
            description: '{{ $labels.instance }} has {{ $value }} corrupt regions. Check the WARN logs for the file and position.'
            runbook_url: 'docs/runbooks.md#whencelogdamaged'
        - alert: WhenceLogWarnings
          expr: 'increase(whence_log_warnings_total[1h]) > 0 or whence_log_warnings_total > 0 and on (job, instance) process_uptime_seconds < 3600'
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'Log repair, corruption or maintenance failure'
            description: '{{ $labels.instance }}: check the WARN logs for the cause.'
            runbook_url: 'docs/runbooks.md#whencelogwarnings'
        - alert: WhenceRetentionBlocked
          expr: 'increase(whence_log_retention_blocked_total[1h]) > 0'
          for: 3h
          labels:
            severity: warning
          annotations:
            summary: 'A future timestamp is blocking retention'
            description: '{{ $labels.instance }}: check the WARN logs for the partition and segment.'
            runbook_url: 'docs/runbooks.md#whenceretentionblocked'
        - alert: WhenceGroupUpkeepFails
          expr: 'increase(whence_groups_warnings_total[1h]) > 0 or whence_groups_warnings_total > 0 and on (job, instance) process_uptime_seconds < 3600'
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'Group offset maintenance is failing'
            description: '{{ $labels.instance }}: check the WARN logs for the cause.'
            runbook_url: 'docs/runbooks.md#whencegroupupkeepfails'
        - alert: WhenceOffsetsExpire
          expr: 'whence_groups_expiring_offsets > 0'
          for: 1h
          labels:
            severity: info
          annotations:
            summary: 'Committed offsets are about to expire'
            description: '{{ $labels.instance }}: {{ $value }} offsets expire within a day unless they are committed again.'
            runbook_url: 'docs/runbooks.md#whenceoffsetsexpire'
        - alert: WhenceClusterNotListed
          expr: 'whence_kafka_listed == 0'
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: 'No Kafka topic metadata since startup'
            description: '{{ $labels.instance }}: source {{ $labels.source }} cannot serve requests. Check connectivity and credentials.'
            runbook_url: 'docs/runbooks.md#whenceclusternotlisted'
        - alert: WhenceNoTopicFollowed
          expr: 'whence_kafka_listed == 1 and whence_kafka_topics == 0'
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: 'No Kafka topics are followed'
            description: '{{ $labels.instance }}: source {{ $labels.source }} returns UNKNOWN_TOPIC for every topic. Check the topic filters and ACLs.'
            runbook_url: 'docs/runbooks.md#whencenotopicfollowed'
        - alert: WhenceTopicsNotRefreshed
          expr: 'increase(whence_kafka_refresh_failures_total[10m]) > 0'
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: 'Topic refresh is failing'
            description: '{{ $labels.instance }}: source {{ $labels.source }} may be missing topics. Check the WARN logs for the cause.'
            runbook_url: 'docs/runbooks.md#whencetopicsnotrefreshed'
        - alert: WhenceClusterNotFollowed
          expr: 'whence_kafka_answering_partitions < whence_kafka_caught_up_partitions or whence_kafka_answering_partitions == 0 and whence_kafka_failing_partitions > 0'
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: 'Replicas cannot serve lookups'
            description: '{{ $labels.instance }}: source {{ $labels.source }} serves only {{ $value }} partitions from its index.'
            runbook_url: 'docs/runbooks.md#whenceclusternotfollowed'
        - alert: WhenceClusterNotCaughtUp
          expr: 'whence_kafka_caught_up_partitions < whence_kafka_partitions'
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: 'Partitions have not caught up with their leaders'
            description: '{{ $labels.instance }}: only {{ $value }} partitions of source {{ $labels.source }} have caught up.'
            runbook_url: 'docs/runbooks.md#whenceclusternotcaughtup'
        - alert: WhencePartitionsNotFetched
          expr: 'whence_kafka_failing_partitions > 0'
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: 'Kafka fetches are failing'
            description: '{{ $labels.instance }}: {{ $value }} partitions of source {{ $labels.source }} cannot be fetched.'
            runbook_url: 'docs/runbooks.md#whencepartitionsnotfetched'
        - alert: WhenceClusterStale
          expr: 'whence_kafka_oldest_staleness_ms > 60000'
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: 'A partition has been out of sync for over a minute'
            description: '{{ $labels.instance }}: a partition of source {{ $labels.source }} was last in sync {{ $value }} ms ago.'
            runbook_url: 'docs/runbooks.md#whenceclusterstale'
        - alert: WhenceFollowingBreaks
          expr: 'increase(whence_kafka_task_failures_total[1h]) > 0 or sum without (lane) (increase(whence_kafka_feed_failures_total[1h])) > 0 or sum without (lane) (increase(whence_kafka_lane_failures_total[1h])) > 0'
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'Replication failed and was retried'
            description: '{{ $labels.instance }}: check the WARN logs for source {{ $labels.source }}.'
            runbook_url: 'docs/runbooks.md#whencefollowingbreaks'
        - alert: WhenceCopyDamaged
          expr: 'increase(whence_kafka_repairs_total[1h]) > 0'
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'A corrupt local replica is being refetched'
            description: '{{ $labels.instance }}: check the WARN logs of source {{ $labels.source }} for the partition and offset.'
            runbook_url: 'docs/runbooks.md#whencecopydamaged'
        - alert: WhenceNodeNotJoined
          expr: 'whence_cluster_joined == 0'
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: 'A node is not an active cluster member'
            description: '{{ $labels.instance }} cannot join the membership group of {{ $labels.source }}. Check its ERROR log.'
            runbook_url: 'docs/runbooks.md#whencenodenotjoined'
        - alert: WhencePeerUnreachable
          expr: 'whence_peer_unreachable > 0'
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: 'A cluster member is unreachable'
            description: '{{ $labels.instance }} cannot reach {{ $value }} nodes of {{ $labels.source }}. Run whence nodes against it.'
            runbook_url: 'docs/runbooks.md#whencepeerunreachable'
        - alert: WhenceUnderReplicated
          expr: 'max by (namespace, job, source) (whence_cluster_members) < max by (namespace, job, source) (whence_cluster_replication_factor)'
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: 'The cluster has fewer nodes than replicas'
            description: '{{ $labels.job }}: source {{ $labels.source }} has only {{ $value }} live nodes. Start more nodes.'
            runbook_url: 'docs/runbooks.md#whenceunderreplicated'
        - alert: WhenceHandoverStuck
          expr: 'max by (namespace, job, source) (whence_cluster_warming_members) > 0'
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: 'A node has not finished warming up'
            description: '{{ $labels.job }}: previous owners of {{ $labels.source }} partitions cannot release them. Run whence nodes.'
            runbook_url: 'docs/runbooks.md#whencehandoverstuck'
        - alert: WhenceKafkaTruncated
          expr: 'increase(whence_kafka_truncations_total[10m]) > 0'
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'Kafka lost acknowledged records'
            description: '{{ $labels.instance }}: a leader of source {{ $labels.source }} truncated a partition.'
            runbook_url: 'docs/runbooks.md#whencekafkatruncated'
        # The server evaluates the group rules of docs/lag.md. Each alert keeps the last verdict for as long as no
        # server has a new one, as after a restart, and its other series ends it when the group is deleted.
        - record: job:whence_group_lag_violated:max
          expr: 'max by (namespace, job, source, group, topic, rule) (whence_group_lag_violated >= 0)'
        - record: job:whence_group_lag_violated:last
          expr: >-
            job:whence_group_lag_violated:max
            or max by (namespace, job, source, group, topic, rule) (last_over_time(job:whence_group_lag_violated:last{group!="_other",rule!="no_commit"}[3h])) == 1
            and ignoring (rule) max by (namespace, job, source, group, topic) (whence_group_lag_offsets)
            or max by (namespace, job, source, group, topic, rule) (last_over_time(job:whence_group_lag_violated:last{group!="_other",rule="no_commit"}[3h])) == 1
            and ignoring (rule) max by (namespace, job, source, group, topic) (whence_group_lag_uncommitted_offsets)
        - alert: WhenceGroupBehind
          expr: >-
            max by (namespace, job, source, group, topic) (last_over_time(whence_group_lag_seconds[10m]))
            and ignoring (rule) last_over_time(job:whence_group_lag_violated:last{rule="behind"}[3h]) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: 'Consumer lag exceeds one hour'
            description: 'Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind on topic {{ $labels.topic }} of source {{ $labels.source }}.'
            runbook_url: 'docs/runbooks.md#whencegroupbehind'
        - alert: WhenceGroupHasNoCommit
          expr: >-
            max by (namespace, job, source, group, topic) (last_over_time(whence_group_lag_uncommitted_offsets[10m]))
            and ignoring (rule) last_over_time(job:whence_group_lag_violated:last{rule="no_commit"}[3h]) == 1
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'A running group has not committed its first offset'
            description: 'Group {{ $labels.group }} has a backlog of {{ $value | humanize }} offsets in assigned partitions without a commit, on topic {{ $labels.topic }} of source {{ $labels.source }}.'
            runbook_url: 'docs/runbooks.md#whencegrouphasnocommit'
        - alert: WhenceGroupStalled
          expr: >-
            max by (namespace, job, source, group, topic) (last_over_time(whence_group_lag_offsets[10m]))
            and ignoring (rule) last_over_time(job:whence_group_lag_violated:last{rule="stalled"}[3h]) == 1
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'A running group has stopped committing'
            description: 'Group {{ $labels.group }} has unread records but its offset does not advance, on topic {{ $labels.topic }} of source {{ $labels.source }}.'
            runbook_url: 'docs/runbooks.md#whencegroupstalled'
        - alert: WhenceGroupStopped
          expr: >-
            max by (namespace, job, source, group, topic) (last_over_time(whence_group_lag_offsets[10m]))
            and ignoring (rule) last_over_time(job:whence_group_lag_violated:last{rule="stopped"}[3h]) == 1
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'Records are waiting for a group that has no members'
            description: 'Group {{ $labels.group }} has not committed within its allowed delay, on topic {{ $labels.topic }} of source {{ $labels.source }}.'
            runbook_url: 'docs/runbooks.md#whencegroupstopped'
        - alert: WhenceGroupLagGrows
          expr: >-
            max by (namespace, job, source, group, topic) (last_over_time(whence_group_lag_offsets[10m]))
            and ignoring (rule) last_over_time(job:whence_group_lag_violated:last{rule="growing"}[3h]) == 1
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'Consumer lag keeps growing'
            description: 'Group {{ $labels.group }} consumes more slowly than records arrive, on topic {{ $labels.topic }} of source {{ $labels.source }}.'
            runbook_url: 'docs/runbooks.md#whencegrouplaggrows'
        - alert: WhenceGroupNearRetention
          expr: >-
            (min by (namespace, job, source, group, topic) (last_over_time(whence_group_lag_retention_margin_seconds[10m]))
            or 0 * max by (namespace, job, source, group, topic) (last_over_time(whence_group_lag_offsets[10m])))
            and ignoring (rule) last_over_time(job:whence_group_lag_violated:last{rule="near_retention"}[3h]) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: 'Retention is about to delete unread records'
            description: 'Group {{ $labels.group }} can lose unread records in {{ $value | humanizeDuration }}, on topic {{ $labels.topic }} of source {{ $labels.source }}.'
            runbook_url: 'docs/runbooks.md#whencegroupnearretention'
        - alert: WhenceLagUnknown
          expr: 'max by (namespace, job, source) (whence_group_lag_unknown_partitions) > 0 or max by (namespace, job, source) (whence_group_lag_failed_groups) > 0 or max by (namespace, job, source) (increase(whence_group_lag_failed_looks_total[15m])) > 0'
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: 'Consumer lag is unknown'
            description: 'At least one server of {{ $labels.job }} cannot compute all group lags for source {{ $labels.source }}.'
            runbook_url: 'docs/runbooks.md#whencelagunknown'
        - alert: WhenceLagFolded
          expr: 'max by (namespace, job, source) (whence_group_lag_folded) > 0'
          for: 1h
          labels:
            severity: info
          annotations:
            summary: 'The lag series limit was reached'
            description: '{{ $labels.job }}: {{ $value }} group-topic pairs are aggregated under _other. Raise whence.kafka.{{ $labels.source }}.lag-max-series.'
            runbook_url: 'docs/runbooks.md#whencelagfolded'
        - alert: WhenceCertificateExpires
          expr: 'whence_tls_certificate_expires_seconds < 604800'
          for: 15m
          labels:
            severity: critical
          annotations:
            summary: 'The server certificate is about to expire'
            description: '{{ $labels.instance }}: the certificate expires in {{ $value | humanizeDuration }}. Renew it, or new connections will fail.'
            runbook_url: 'docs/runbooks.md#whencecertificateexpires'
        - alert: WhenceClientCaExpires
          expr: 'whence_tls_client_ca_expires_seconds < 604800'
          for: 15m
          labels:
            severity: critical
          annotations:
            summary: 'The client CA is about to expire'
            description: '{{ $labels.instance }}: the last CA certificate expires in {{ $value | humanizeDuration }}. Renew it, or servers will fail to start.'
            runbook_url: 'docs/runbooks.md#whenceclientcaexpires'
        - alert: WhenceCertificateNotReloaded
          expr: 'increase(whence_tls_reload_failures_total[10m]) > 0'
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: 'Certificate reload is failing'
            description: '{{ $labels.instance }} is still using the previous certificates. Check the WARN logs for the file and cause.'
            runbook_url: 'docs/runbooks.md#whencecertificatenotreloaded'
        - alert: WhenceKafkaCertificateExpires
          expr: 'whence_kafka_client_certificate_expires_seconds < 604800'
          for: 15m
          labels:
            severity: critical
          annotations:
            summary: 'The Kafka client certificate is about to expire'
            description: '{{ $labels.instance }}: the certificate for {{ $labels.source }} expires in {{ $value | humanizeDuration }}. Renew it, or the brokers will reject new connections.'
            runbook_url: 'docs/runbooks.md#whencekafkacertificateexpires'
        - alert: WhenceKafkaCredentialsNotReloaded
          expr: 'whence_kafka_client_reload_failing > 0'
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: 'The Kafka client files cannot be applied'
            description: '{{ $labels.instance }} is still using the previous credentials for {{ $labels.source }}. Check the WARN logs for the cause.'
            runbook_url: 'docs/runbooks.md#whencekafkacredentialsnotreloaded'
        - alert: WhencePolicyNotReloaded
          expr: 'whence_policy_reload_failing > 0'
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: 'The access policy file is invalid'
            description: '{{ $labels.instance }} is still enforcing an earlier policy, including revoked grants, and cannot restart. Run whence policy check on the file.'
            runbook_url: 'docs/runbooks.md#whencepolicynotreloaded'
        - alert: WhenceIssuerKeysNotRefreshed
          expr: 'whence_oidc_failing_issuers > 0'
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: 'OIDC signing keys cannot be refreshed'
            description: '{{ $labels.instance }} cannot load the keys of {{ $value }} issuers. Their tokens fail an hour after the last refresh.'
            runbook_url: 'docs/runbooks.md#whenceissuerkeysnotrefreshed'
        - alert: WhenceAuditFileFails
          expr: 'increase(whence_audit_write_failures_total[1h]) > 0'
          for: 0m
          labels:
            severity: warning
          annotations:
            summary: 'The audit file cannot be written'
            description: '{{ $labels.instance }} wrote audit events to its server log instead. Check the ERROR logs for the cause.'
            runbook_url: 'docs/runbooks.md#whenceauditfilefails'
        - alert: WhenceRunawayDownload
          expr: 'sum by (instance, source) (whence_kafka_download_last_day_bytes{purpose=~"backfill|compaction|lookup"}) > 50000000000'
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: 'A server is downloading a lot from Kafka'
            description: '{{ $labels.instance }} downloaded {{ $value | humanize }}B from source {{ $labels.source }} in 24 hours for backfills, compaction checks and lookups.'
            runbook_url: 'docs/runbooks.md#whencerunawaydownload'
