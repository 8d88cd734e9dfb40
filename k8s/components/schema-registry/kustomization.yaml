# Lets the pods reach WHENCE_KAFKA_PROD_SCHEMA_REGISTRY_URL. For a registry on port 443, use components/oauth.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy-schema-registry.yaml
