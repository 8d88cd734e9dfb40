# Exports traces to the OpenTelemetry collector configured in settings.env.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy-tracing.yaml
configMapGenerator:
  - name: whence-defaults
    behavior: merge
    envs:
      - settings.env
