# Allows calls from this namespace and from namespaces labelled whence.io/client: "true". Egress is denied unless an
# overlay or component allows it. Probes come from the kubelet and need no rule.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whence
spec:
  podSelector:
    matchLabels: {}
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
        - port: grpc
          protocol: TCP
  egress: []
