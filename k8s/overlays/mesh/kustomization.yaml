# overlays/kafka inside an Istio mesh.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: whence
      app.kubernetes.io/instance: whence-kafka
resources:
  - ../kafka
  - virtual-service.yaml
  - destination-rule.yaml
  - peer-authentication.yaml
  - network-policy-mesh.yaml
patches:
  - path: stateful-set.yaml
