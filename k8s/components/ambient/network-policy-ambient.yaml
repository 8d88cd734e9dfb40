# Allows the HBONE tunnel from clients and to any meshed pod. It carries every port; restrict those with an
# AuthorizationPolicy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whence-ambient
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
        - port: 15008
          protocol: TCP
    # Istio rewrites the source of the kubelet's probes to these addresses.
    - from:
        - ipBlock:
            cidr: 169.254.7.127/32
        - ipBlock:
            cidr: fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128
  egress:
    - to:
        - namespaceSelector: {}
      ports:
        - port: 15008
          protocol: TCP
