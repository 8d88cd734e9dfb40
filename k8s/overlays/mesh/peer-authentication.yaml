# Requires mutual TLS for calls. A Prometheus outside the mesh can still scrape metrics.
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: whence
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: whence
  mtls:
    mode: STRICT
  portLevelMtls:
    "8080":
      mode: PERMISSIVE
