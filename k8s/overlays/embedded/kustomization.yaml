# One server with embedded logs. Do not scale up: each replica would have unrelated data.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: whence
      app.kubernetes.io/instance: whence-embedded
    includeSelectors: true
    includeTemplates: true
resources:
  - ../../base
# components:
#   - ../../components/tls
#   - ../../components/monitoring
#   - ../../components/tracing
