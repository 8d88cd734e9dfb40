# For the Prometheus Operator and the Grafana sidecar, which loads dashboards from labelled ConfigMaps.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service-monitor.yaml
  - network-policy-monitoring.yaml
  - alerts.yaml
configMapGenerator:
  - name: whence-dashboard
    files:
      - dashboard.json
    options:
      disableNameSuffixHash: true
      labels:
        grafana_dashboard: "1"
