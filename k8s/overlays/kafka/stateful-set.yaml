apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whence
spec:
  template:
    spec:
      # Require an even spread across nodes. The zone spread from the base is best effort.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          # Ignore tainted nodes, such as control plane or cordoned nodes, when computing skew.
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: whence
      containers:
        - name: whence
          volumeMounts:
            - name: kafka-client
              mountPath: /etc/whence/kafka
              readOnly: true
      volumes:
        - name: kafka-client
          secret:
            secretName: whence-kafka-client
            defaultMode: 0440
