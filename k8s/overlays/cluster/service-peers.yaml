# Gives each pod a DNS name even while it warms up or drains. Clients use whence-headless instead.
apiVersion: v1
kind: Service
metadata:
  name: whence-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - name: grpc
      port: 9000
      targetPort: grpc
      appProtocol: grpc
