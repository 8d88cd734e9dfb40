# Allows calls to the other nodes. The base policy already admits them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whence-peers
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: whence
  policyTypes:
    - Egress
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: whence
      ports:
        - port: 9000
          protocol: TCP
