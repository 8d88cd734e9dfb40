# Shared resources. Deploy an overlay, which configures the source.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: whence
    includeSelectors: true
    includeTemplates: true
resources:
  - service-account.yaml
  - service.yaml
  - service-headless.yaml
  - stateful-set.yaml
  - pod-disruption-budget.yaml
  - network-policy.yaml
configMapGenerator:
  # The name gets a content hash suffix, so changing a setting triggers a rollout.
  - name: whence-settings
    envs:
      - settings.env
images:
  - name: whence
    newName: whence
    newTag: 0.1.0-SNAPSHOT
