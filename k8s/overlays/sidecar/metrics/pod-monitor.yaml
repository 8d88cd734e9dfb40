apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  # Becomes part of the job label, in which the WhenceDown alert expects "whence".
  name: whence-sidecar
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: my-app
  podMetricsEndpoints:
    - port: whence-metrics
      path: /q/metrics
      interval: 15s
      scrapeTimeout: 10s
