# Allows console requests from this namespace and from namespaces labelled whence.io/client: "true", such as that of an
# ingress controller.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whence-console
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: whence
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              whence.io/client: "true"
      ports:
        - port: https
          protocol: TCP
