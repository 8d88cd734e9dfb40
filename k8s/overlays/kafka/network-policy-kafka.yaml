# Allows egress to DNS and to the broker ports at any address.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whence-kafka
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: whence
  policyTypes:
    - Egress
  egress:
    - ports:
        - port: 9092
          protocol: TCP
        - port: 9093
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
