# Enforces the policy in the ConfigMap whence-policy. Combine with components/tls or overlays/mesh to encrypt tokens.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: whence-settings
    behavior: merge
    literals:
      - WHENCE_ACCESS_POLICY=/etc/whence/access/policy.yaml
  - name: whence-policy
    files:
      - policy.yaml
    options:
      # With a stable name, the pods reload the policy instead of restarting.
      disableNameSuffixHash: true
patches:
  - path: stateful-set.yaml
