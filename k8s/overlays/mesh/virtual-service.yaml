# The proxy retries only lookups that any pod can serve, and only when a pod does not respond. Other routes disable
# retries explicitly, because Istio defaults to two. Clients retry commits, since only they know whether a request_id is
# set, and RESOURCE_EXHAUSTED, which carries a retry delay.
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: whence
spec:
  # List every host name that clients use; unlisted names get Istio's default retries.
  hosts:
    - whence
    - whence-headless
  http:
    # Route calls addressed to a pod to that pod. Istio would otherwise treat the name as whence-headless and pick any
    # pod.
    - name: of-named-node
      match:
        - authority:
            regex: whence-[0-9]+\.whence-headless(\..*)?(:9000)?
      retries:
        attempts: 0
      route:
        - destination:
            host: whence-headless
            port:
              number: 9000
    - name: lookups
      match:
        - uri:
            exact: /whence.v1.ResolverService/ResolveTimestamp
        - uri:
            exact: /whence.v1.ResolverService/ResolveWindow
        - uri:
            exact: /whence.v1.ResolverService/ResolveOffset
      retries:
        attempts: 3
        perTryTimeout: 20s
        retryOn: connect-failure,refused-stream,reset,unavailable
        retryRemoteLocalities: true
      route:
        - destination:
            host: whence
            port:
              number: 9000
            subset: judged
    # These fail on every pod during a broker outage, so failures must not eject a pod.
    - name: lookups-of-cluster
      match:
        - uri:
            exact: /whence.v1.LogService/ListTopics
        - uri:
            exact: /whence.v1.ClusterService/ListNodes
        - uri:
            exact: /whence.v1.LogService/DescribeTopic
        - uri:
            exact: /whence.v1.HistogramService/GetHistogram
        - uri:
            exact: /whence.v1.LogService/Read
        - uri:
            exact: /whence.v1.GroupOffsetsService/FetchOffset
        - uri:
            exact: /whence.v1.GroupOffsetsService/ListGroups
        - uri:
            exact: /whence.v1.GroupOffsetsService/GetGroupLag
      retries:
        attempts: 3
        perTryTimeout: 20s
        retryOn: connect-failure,refused-stream,reset,unavailable
        retryRemoteLocalities: true
      route:
        - destination:
            host: whence
            port:
              number: 9000
    # Reset plans and request_id results are held in one pod's memory. Pin each client to a pod, without retries.
    - name: of-one-node
      match:
        - uri:
            exact: /whence.v1.GroupOffsetsService/PlanReset
        - uri:
            exact: /whence.v1.GroupOffsetsService/ApplyReset
        - uri:
            exact: /whence.v1.GroupOffsetsService/CommitOffset
      retries:
        attempts: 0
      route:
        - destination:
            host: whence
            port:
              number: 9000
            subset: by-client
    # Streams end with their connection, and the client reopens them.
    - name: streams
      match:
        - uri:
            exact: /whence.v1.ResolverService/WatchTimestamp
        - uri:
            exact: /whence.v1.ExportService/ExportRecords
        - uri:
            exact: /whence.v1.ResolverService/StreamResolveTimestamp
      retries:
        attempts: 0
      route:
        - destination:
            host: whence
            port:
              number: 9000
    - name: everything-else
      match:
        - port: 9000
      retries:
        attempts: 0
      route:
        - destination:
            host: whence
            port:
              number: 9000
    - name: metrics
      match:
        - port: 8080
      retries:
        attempts: 0
      route:
        - destination:
            host: whence
            port:
              number: 8080
