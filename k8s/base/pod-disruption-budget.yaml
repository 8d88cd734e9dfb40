# Evicts one pod at a time. Unready pods do not block a node drain.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: whence
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {}
