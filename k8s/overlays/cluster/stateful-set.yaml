apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whence
spec:
  serviceName: whence-peers
  template:
    spec:
      containers:
        - name: whence
          # Peers must resolve a restarted pod's new address before the next pod stops, and the JVM and DNS each cache
          # the old one for 30s. Rollouts and node drains wait for readiness, but not reliably for minReadySeconds.
          readinessProbe:
            initialDelaySeconds: 60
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
