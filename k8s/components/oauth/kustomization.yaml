# Allows HTTPS egress to an OIDC issuer or an OAUTHBEARER token endpoint.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy-oauth.yaml
