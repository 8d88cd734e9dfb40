apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whence
spec:
  template:
    metadata:
      annotations:
        linkerd.io/inject: enabled
        # Keeps the proxy running until the server has drained. This is the default from Linkerd 2.20.
        config.alpha.linkerd.io/proxy-enable-native-sidecar: "true"
