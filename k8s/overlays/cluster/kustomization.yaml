# Three nodes that share the partitions of one Kafka cluster; see docs/scaling.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: whence
      app.kubernetes.io/instance: whence-kafka
    includeSelectors: true
    includeTemplates: true
resources:
  - ../kafka
  - network-policy-peers.yaml
  - service-peers.yaml
configMapGenerator:
  - name: whence-settings
    behavior: merge
    literals:
      - WHENCE_CLUSTER_NAME=whence
      # Long enough to reschedule a pod and reattach its volume.
      - WHENCE_CLUSTER_REASSIGN_DELAY=5m
patches:
  - path: stateful-set.yaml
