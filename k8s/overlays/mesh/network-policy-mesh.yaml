# Allows the sidecar to fetch certificates and configuration from the Istio control plane.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whence-mesh
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: whence
  policyTypes:
    - Egress
  egress:
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: istio-system
      ports:
        - port: 15012
          protocol: TCP
