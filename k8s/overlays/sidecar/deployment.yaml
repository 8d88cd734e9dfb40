apiVersion: apps/v1
kind: Deployment
metadata:
  name: my-app
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: my-app
  template:
    metadata:
      labels:
        app.kubernetes.io/name: my-app
      annotations:
        # A mesh proxy must start before Whence. As an ordinary container it would wait for Whence, which may need the
        # proxy to reach Kafka. These annotations have no effect without a mesh.
        sidecar.istio.io/nativeSidecar: "true"
        config.alpha.linkerd.io/proxy-enable-native-sidecar: "true"
    spec:
      # A Service named whence would inject WHENCE_* variables, which collide with settings.
      enableServiceLinks: false
      # Covers the application's shutdown, and then Whence's.
      terminationGracePeriodSeconds: 60
      securityContext:
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          image: registry.example.com/my-app
          env:
            - name: WHENCE_SERVER
              value: 127.0.0.1:9000
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
      initContainers:
        - name: whence
          image: whence
          # A native sidecar: the application starts after the startup probe passes, and stops before this container.
          restartPolicy: Always
          # The image's entrypoint, with the smaller serial collector and without the AOT cache.
          command:
            - java
            - -XX:+ExitOnOutOfMemoryError
            - -XX:FreqInlineSize=75
            - -XX:InlineSmallCode=1000
            - -XX:MaxInlineLevel=9
            - -XX:+UseSerialGC
            - --sun-misc-unsafe-memory-access=allow
            - --enable-native-access=ALL-UNNAMED
            - -jar
            - /app/quarkus-run.jar
          envFrom:
            - configMapRef:
                name: whence-sidecar
          env:
            # A 64 MiB heap is too small for concurrent broker scans. The processor and arena counts keep the memory
            # independent of the size of the node.
            - name: JDK_JAVA_OPTIONS
              value: -Xms128m -Xmx128m -XX:MaxDirectMemorySize=64m -XX:ActiveProcessorCount=2
            - name: MALLOC_ARENA_MAX
              value: "2"
          # The measured peak of 317 MiB, plus the direct memory limit and a margin.
          resources:
            requests:
              cpu: 250m
              memory: 448Mi
            limits:
              memory: 448Mi
          # The kubelet's HTTP and gRPC probes cannot reach loopback. The image has no curl, and the CLI would start a
          # second JVM within the memory limit, so Bash sends the request.
          startupProbe:
            exec:
              command:
                - bash
                - -c
                - &probe >-
                  exec 3<>"/dev/tcp/127.0.0.1/$WHENCE_HTTP_PORT" &&
                  printf 'GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n' "$0" >&3 &&
                  read -r _ status _ <&3 && cat <&3 && test "$status" = 200
                - /q/health/ready
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          # Does not depend on Kafka. There is no readiness probe, because a Kafka outage would then remove every pod of
          # the application from its Services. The pod is still unready while this container restarts.
          livenessProbe:
            exec:
              command:
                - bash
                - -c
                - *probe
                - /q/health/live
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: whence-data
              mountPath: /var/lib/whence
            - name: whence-tmp
              mountPath: /tmp
            - name: whence-kafka-client
              mountPath: /etc/whence/kafka
              readOnly: true
      # No sizeLimit, because exceeding it would evict the application too.
      volumes:
        - name: whence-data
          emptyDir: {}
        - name: whence-tmp
          emptyDir: {}
        - name: whence-kafka-client
          secret:
            secretName: whence-kafka-client
