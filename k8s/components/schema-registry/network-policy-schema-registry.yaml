# Allows egress to DNS and to the Schema Registry port at any address.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whence-schema-registry
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: whence
  policyTypes:
    - Egress
  egress:
    - ports:
        - port: 8081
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
