# Allows DNS, and HTTPS egress to any address. Add a "to" list if the identity provider has fixed addresses.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whence-oauth
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: whence
  policyTypes:
    - Egress
  egress:
    - ports:
        - port: 443
          protocol: TCP
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
      ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
