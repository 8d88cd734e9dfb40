# Allows the proxy's port from clients and to any meshed pod. It carries every port; restrict those with Linkerd's
# authorization policy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whence-linkerd
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: whence
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              whence.io/client: "true"
      ports:
        - port: 4143
          protocol: TCP
  egress:
    - to:
        - namespaceSelector: {}
      ports:
        - port: 4143
          protocol: TCP
    # The identity, destination and policy controllers.
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: linkerd
      ports:
        - port: 8080
          protocol: TCP
        - port: 8086
          protocol: TCP
        - port: 8090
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
