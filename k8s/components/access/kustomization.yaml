# Enforces the policy in the ConfigMap whence-policy. Combine with components/tls or overlays/mesh to encrypt tokens.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: whence-settings
    behavior: merge
    literals:
      - WHENCE_ACCESS_POLICY=/etc/whence/access/policy.yaml
patches:
  - path: stateful-set.yaml
  # Renders the base's ConfigMap, or your replacement for it.
  - patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: whence-policy
        annotations:
          config.kubernetes.io/local-config: null
