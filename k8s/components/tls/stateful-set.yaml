apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whence
spec:
  template:
    spec:
      containers:
        - name: whence
          # Kubernetes gRPC probes do not support TLS. HTTP readiness reports the same state.
          startupProbe:
            grpc: null
            httpGet:
              port: http
              path: /q/health/ready
          readinessProbe:
            grpc: null
            httpGet:
              port: http
              path: /q/health/ready
          volumeMounts:
            - name: tls
              mountPath: /etc/whence/tls
              readOnly: true
      volumes:
        # A renewed certificate appears here within a minute or two, and the server reloads it.
        - name: tls
          secret:
            secretName: whence-tls
            defaultMode: 0440
