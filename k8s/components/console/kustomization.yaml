# Serves the console and the HTTP API over HTTPS, behind the access policy. Includes components/tls and
# components/access. Set WHENCE_HTTP_ALLOWED_HOSTS to the host names that browsers use. Do not combine with overlays/mesh.
# For sign-in, add components/oauth, which lets the pods download the keys of the OIDC issuer.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../tls
  - ../access
resources:
  - service-console.yaml
  - network-policy-console.yaml
configMapGenerator:
  - name: whence-defaults
    behavior: merge
    literals:
      - WHENCE_HTTP_API=on
patches:
  - path: stateful-set.yaml
