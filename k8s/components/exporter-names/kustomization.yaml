# Recording rules for the metric names of kafka_exporter and kafka-lag-exporter. Needs the Prometheus Operator.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - exporter-rules.yaml
