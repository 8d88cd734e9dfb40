# Terminates gRPC TLS in the server, using the Secret whence-tls. Do not combine with overlays/mesh, which encrypts.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: whence-settings
    behavior: merge
    literals:
      - WHENCE_GRPC_ALLOW_PLAINTEXT=false
  - name: whence-defaults
    behavior: merge
    envs:
      - settings.env
patches:
  - path: stateful-set.yaml
