# For a Prometheus that selects rules and monitors by label, as kube-prometheus-stack does with its Helm release name.
# List it after the other components. The three values are examples: copy this file into your overlay and use the
# ruleSelector and serviceMonitorSelector labels from `kubectl get prometheus -A -o yaml`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      group: monitoring.coreos.com
      kind: ServiceMonitor
    patch: |-
      - op: add
        path: /metadata/labels/release
        value: kube-prometheus-stack
  - target:
      group: monitoring.coreos.com
      kind: PrometheusRule
    patch: |-
      - op: add
        path: /metadata/labels/release
        value: kube-prometheus-stack
      - op: add
        path: /metadata/annotations
        value:
          runbooks: https://git.example.com/whence/docs/runbooks.md
# Replaces docs/runbooks.md in each runbook_url with the URL where you publish it, keeping the anchor.
replacements:
  - source:
      group: monitoring.coreos.com
      kind: PrometheusRule
      name: whence
      fieldPath: metadata.annotations.runbooks
    targets:
      - select:
          group: monitoring.coreos.com
          kind: PrometheusRule
          name: whence
        fieldPaths:
          - spec.groups.*.rules.*.annotations.runbook_url
        options:
          delimiter: '#'
          index: 0
