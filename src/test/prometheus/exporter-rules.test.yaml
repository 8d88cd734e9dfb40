# Run by .ci/check-alerts.
rule_files: [exporter-rules.yaml]
tests:
  - name: twoServers_eachTopicCountsOnce
    interval: 1m
    input_series:
      - {series: 'whence_group_lag_offsets{instance="a",source="prod",group="g",topic="t"}', values: 40}
      - {series: 'whence_group_lag_offsets{instance="b",source="prod",group="g",topic="t"}', values: 45}
      - {series: 'whence_group_lag_offsets{instance="a",source="prod",group="g",topic="u"}', values: 5}
      - {series: 'whence_group_lag_seconds{instance="a",source="prod",group="g",topic="t"}', values: 30}
      - {series: 'whence_group_lag_seconds{instance="a",source="prod",group="g",topic="u"}', values: 90}
    promql_expr_test:
      - expr: kafka_consumergroup_lag_sum
        exp_samples:
          - {labels: 'kafka_consumergroup_lag_sum{source="prod",consumergroup="g",topic="t"}', value: 45}
          - {labels: 'kafka_consumergroup_lag_sum{source="prod",consumergroup="g",topic="u"}', value: 5}
      - expr: kafka_consumergroup_group_topic_sum_lag
        exp_samples:
          - {labels: 'kafka_consumergroup_group_topic_sum_lag{cluster_name="prod",group="g",topic="t"}', value: 45}
          - {labels: 'kafka_consumergroup_group_topic_sum_lag{cluster_name="prod",group="g",topic="u"}', value: 5}
      - expr: kafka_consumergroup_group_sum_lag
        exp_samples:
          - {labels: 'kafka_consumergroup_group_sum_lag{cluster_name="prod",group="g"}', value: 50}
      - expr: kafka_consumergroup_group_max_lag_seconds
        exp_samples:
          - {labels: 'kafka_consumergroup_group_max_lag_seconds{cluster_name="prod",group="g"}', value: 90}
