apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whence
spec:
  template:
    spec:
      containers:
        - name: whence
          volumeMounts:
            - name: policy
              mountPath: /etc/whence/access
              readOnly: true
      volumes:
        - name: policy
          configMap:
            name: whence-policy
