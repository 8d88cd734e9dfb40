# Records Whence's lag under the metric names of kafka_exporter and kafka-lag-exporter, so that existing dashboards and
# alerts keep working. Add this component after you stop the old exporter, or sums count each group twice.
# Without the Prometheus Operator, use the contents of spec as a rules file.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: whence-exporter-names
  labels:
    app.kubernetes.io/name: whence
spec:
  groups:
    - name: whence-kafka-exporter
      rules:
        - record: kafka_consumergroup_lag_sum
          expr: |
            max by (namespace, job, source, consumergroup, topic) (
              label_replace(whence_group_lag_offsets, "consumergroup", "$1", "group", "(.*)"))
    - name: whence-kafka-lag-exporter
      rules:
        - record: kafka_consumergroup_group_topic_sum_lag
          expr: |
            max by (namespace, job, cluster_name, group, topic) (
              label_replace(whence_group_lag_offsets, "cluster_name", "$1", "source", "(.*)"))
        - record: kafka_consumergroup_group_sum_lag
          expr: |
            sum without (topic) (max by (namespace, job, cluster_name, group, topic) (
              label_replace(whence_group_lag_offsets, "cluster_name", "$1", "source", "(.*)")))
        - record: kafka_consumergroup_group_max_lag_seconds
          expr: |
            max by (namespace, job, cluster_name, group) (
              label_replace(whence_group_lag_seconds, "cluster_name", "$1", "source", "(.*)"))
