# Adds the pods to a Linkerd mesh whose control plane is in the namespace linkerd.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy-linkerd.yaml
patches:
  - path: stateful-set.yaml
