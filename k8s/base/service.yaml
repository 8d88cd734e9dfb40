# A single address for service meshes and clients that use one connection.
apiVersion: v1
kind: Service
metadata:
  name: whence
spec:
  type: ClusterIP
  ports:
    - name: grpc
      port: 9000
      targetPort: grpc
      appProtocol: grpc
    - name: http
      port: 8080
      targetPort: http
      appProtocol: http
