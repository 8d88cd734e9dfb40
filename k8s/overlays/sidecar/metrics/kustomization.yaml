# Opens the sidecar's HTTP port to Prometheus, with only metrics and health on it. gRPC stays on loopback.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - pod-monitor.yaml
configMapGenerator:
  - name: whence-sidecar
    behavior: merge
    literals:
      - WHENCE_HTTP_HOST=0.0.0.0
      - WHENCE_HTTP_ALLOW_PLAINTEXT=true
      - WHENCE_HTTP_API=off
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: my-app
      spec:
        template:
          spec:
            initContainers:
              - name: whence
                ports:
                  - name: whence-metrics
                    containerPort: 9001
