apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whence
spec:
  template:
    metadata:
      labels:
        sidecar.istio.io/inject: "true"
      annotations:
        # Start the sidecar first, because the server contacts the brokers immediately. Keep it running for preStop,
        # WHENCE_SHUTDOWN_DELAY, WHENCE_SHUTDOWN_GRACE and another 10s.
        proxy.istio.io/config: |
          holdApplicationUntilProxyStarts: true
          terminationDrainDuration: 40s
        # The kubelet is outside the mesh, so the sidecar forwards its gRPC and HTTP probes.
        sidecar.istio.io/rewriteAppHTTPProbers: "true"
        # The Kafka client handles its own encryption and load balancing.
        traffic.sidecar.istio.io/excludeOutboundPorts: 9092,9093
    spec:
      containers:
        - name: whence
          env:
            # Port 8080 does not require mutual TLS. Make it STRICT in peer-authentication.yaml before enabling the API.
            - name: WHENCE_HTTP_API
              value: "off"
