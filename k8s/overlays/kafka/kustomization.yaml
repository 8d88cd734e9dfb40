# Several servers that follow the same Kafka cluster independently. Any of them can serve any call.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: whence
      app.kubernetes.io/instance: whence-kafka
    includeSelectors: true
    includeTemplates: true
resources:
  - ../../base
  - network-policy-kafka.yaml
replicas:
  - name: whence
    count: 3
configMapGenerator:
  - name: whence-settings
    behavior: merge
    envs:
      - settings.env
patches:
  - path: stateful-set.yaml
# components:
#   - ../../components/tls
#   - ../../components/monitoring
#   - ../../components/tracing
