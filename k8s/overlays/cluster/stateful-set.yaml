apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whence
spec:
  serviceName: whence-peers
  # Peers must resolve a restarted pod's new address before the next pod stops. The JVM and DNS both cache the old one.
  minReadySeconds: 60
  template:
    spec:
      containers:
        - name: whence
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: WHENCE_CLUSTER_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: WHENCE_CLUSTER_ADVERTISE
              value: $(WHENCE_CLUSTER_NODE_ID).whence-peers.$(POD_NAMESPACE):9000
            # Empty unless Kubernetes copies this label from the node (PodTopologyLabelsAdmission).
            - name: WHENCE_CLUSTER_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
