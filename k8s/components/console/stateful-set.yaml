apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whence
spec:
  template:
    spec:
      containers:
        - name: whence
          ports:
            - name: https
              containerPort: 8443
