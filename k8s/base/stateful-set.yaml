# Each pod has a stable name and volume.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whence
spec:
  serviceName: whence-headless
  replicas: 1
  # Let a new pod serve traffic before replacing the next one. Some Kubernetes versions ignore this with Parallel.
  minReadySeconds: 10
  revisionHistoryLimit: 5
  # Pods are independent and start in parallel. Updates still roll one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {}
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: whence
    spec:
      serviceAccountName: whence
      automountServiceAccountToken: false
      # A Service named whence would inject WHENCE_* variables, which collide with settings.
      enableServiceLinks: false
      # Covers preStop, the shutdown delay and grace period, 10s for workers, and closing the logs.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: whence
      containers:
        - name: whence
          image: whence
          imagePullPolicy: IfNotPresent
          # The last source of a variable wins.
          envFrom:
            - configMapRef:
                name: whence-defaults
            - configMapRef:
                name: whence-settings
          env:
            # The 2 GiB cover 1 GiB of heap, 384 MiB of network buffers, and 300 MiB for code, classes and threads; the
            # rest is page cache. The processor count matches the CPU request, because without a CPU limit the JVM would
            # size its thread pools for the whole node.
            - name: JDK_JAVA_OPTIONS
              value: >-
                -XX:MaxRAMPercentage=50 -XX:InitialRAMPercentage=50 -XX:MaxDirectMemorySize=384m
                -XX:ActiveProcessorCount=2
          resources:
            # No CPU limit: throttling during garbage collection raises p99 latency.
            requests:
              cpu: "2"
              memory: 2Gi
            limits:
              memory: 2Gi
          ports:
            - name: grpc
              containerPort: 9000
            - name: http
              containerPort: 8080
          # Passes once the time indexes are loaded; other probes wait for it. The first startup reads each log once.
          # Raise the 30-minute allowance for large logs.
          startupProbe:
            grpc:
              port: 9000
              service: whence.v1.ResolverService
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 900
          # Fails as soon as shutdown begins.
          readinessProbe:
            grpc:
              port: 9000
              service: whence.v1.ResolverService
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 2
          # Uses HTTP because gRPC health reports NOT_SERVING during a drain, when a restart would abort calls.
          livenessProbe:
            httpGet:
              port: http
              path: /q/health/live
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            # Keep serving while the pod is removed from Service endpoints. SIGTERM then fails readiness; the server
            # accepts calls for WHENCE_SHUTDOWN_DELAY and drains for WHENCE_SHUTDOWN_GRACE.
            preStop:
              sleep:
                seconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /var/lib/whence
            # Compression codecs unpack their native libraries here.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 20Gi
