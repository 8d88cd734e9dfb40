apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: whence
spec:
  host: whence
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
    loadBalancer:
      simple: LEAST_REQUEST
    connectionPool:
      tcp:
        connectTimeout: 2s
        # Applies between proxies. The server closes connections from its sidecar and from clients outside the mesh
        # after WHENCE_GRPC_MAX_CONNECTION_AGE.
        maxConnectionDuration: 5m
      http:
        # Limit concurrent retries so that losing a pod does not cause a retry storm.
        maxRetries: 50
  subsets:
    # These lookups report errors per partition, so a failed call indicates a bad pod. Five consecutive UNAVAILABLE
    # (503), DEADLINE_EXCEEDED (504) or connection failures eject it temporarily; overload and invalid requests do not
    # count. Other RPCs are excluded: a broker outage affects every pod, and streams end with their connection.
    - name: judged
      labels:
        app.kubernetes.io/name: whence
      trafficPolicy:
        outlierDetection:
          consecutiveGatewayErrors: 5
          consecutive5xxErrors: 0
          interval: 5s
          baseEjectionTime: 15s
          maxEjectionPercent: 50
    # Calls that need pod affinity. Ejecting a pod would make its reset plans unreachable.
    - name: by-client
      labels:
        app.kubernetes.io/name: whence
      trafficPolicy:
        loadBalancer:
          consistentHash:
            useSourceIp: true
