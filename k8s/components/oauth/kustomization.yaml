# Lets Kafka logins such as OAUTHBEARER reach an HTTPS token endpoint. Needs the Kafka overlay's DNS rule.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy-oauth.yaml
