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
  # Kustomize runs components after your overlay's generators, so a value that a component merged into whence-settings
  # would replace yours. Components put their values here instead, and whence-settings overrides them.
  - name: whence-defaults
  # Declared here so that your overlay can replace it. It is rendered only with components/access.
  - name: whence-policy
    files:
      - policy.yaml
    options:
      # With a stable name, the pods reload the policy instead of restarting.
      disableNameSuffixHash: true
      annotations:
        config.kubernetes.io/local-config: "true"
images:
  - name: whence
    newName: whence
    newTag: 1.3.0
