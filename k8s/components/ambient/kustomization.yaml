# For a namespace in Istio's ambient mode. Do not combine with overlays/mesh, which injects a proxy.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy-ambient.yaml
