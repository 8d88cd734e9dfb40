# Point an Ingress, Gateway or load balancer here. The backend speaks HTTPS.
apiVersion: v1
kind: Service
metadata:
  name: whence-console
  labels:
    app.kubernetes.io/name: whence
spec:
  selector:
    app.kubernetes.io/name: whence
  # Except with overlays/cluster, only the pod that created a reset plan can apply it.
  sessionAffinity: ClientIP
  ports:
    - name: https
      port: 8443
      targetPort: https
      appProtocol: https
