apiVersion: v1
kind: ServiceAccount
metadata:
  name: whence
# Whence does not use the Kubernetes API.
automountServiceAccountToken: false
