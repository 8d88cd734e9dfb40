apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: whence
  labels:
    app.kubernetes.io/name: whence
spec:
  # Only the Service that has the named port is scraped.
  selector:
    matchLabels:
      app.kubernetes.io/name: whence
  targetLabels:
    - app.kubernetes.io/instance
  endpoints:
    - port: http
      path: /q/metrics
      interval: 15s
      scrapeTimeout: 10s
