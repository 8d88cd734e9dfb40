# Resolves to all ready pods for client-side load balancing (dns:///whence-headless:9000) and gives each a DNS name
# (whence-0.whence-headless). Discovering unready pods would need another Service with publishNotReadyAddresses.
apiVersion: v1
kind: Service
metadata:
  name: whence-headless
spec:
  clusterIP: None
  ports:
    - name: grpc
      port: 9000
      targetPort: grpc
      appProtocol: grpc
