# Two NameServers, a Raft group of three brokers, a gateway and a console, all with credentials. Create the four secrets
# as docs/containers.md shows, and set "image" to your copy.
#
# The services of NameServers and brokers name pods that are not ready, because members need each other to become so.
# There is no liveness probe: a server that cannot continue ends by itself, and one that reads a long log must not be
# killed.
apiVersion: v1
kind: Service
metadata:
  name: perigee-nameserver
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: perigee-nameserver}
  ports:
    - {name: routes, port: 9876, protocol: UDP}
    - {name: http, port: 9876, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata:
  name: perigee-broker
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: perigee-broker}
  ports:
    - {name: requests, port: 10911, protocol: UDP}
    - {name: responses, port: 10912, protocol: UDP}
    - {name: http, port: 10911, protocol: TCP}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: perigee
data:
  broker.conf: |
    perigee.broker.name = b1
    perigee.broker.nameservers = ${NAMESRV_ADDR}
    perigee.security.credentials = /etc/credentials/broker.pem
    perigee.journal.directory = /var/lib/perigee/broker
    perigee.transport.bind.host = ${POD_IP}
    perigee.raft.members = "1=perigee-broker-0.perigee-broker:10911,2=perigee-broker-1.perigee-broker:10911,3=perigee-broker-2.perigee-broker:10911"
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: perigee-nameserver
spec:
  serviceName: perigee-nameserver
  replicas: 2
  podManagementPolicy: Parallel
  # A restarted NameServer lacks each broker until its next heartbeat, and DNS can keep its former address for 30 s. Its
  # probe therefore starts late; older versions of Kubernetes ignore minReadySeconds for parallel pods.
  selector:
    matchLabels: {app: perigee-nameserver}
  template:
    metadata:
      labels: {app: perigee-nameserver}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        fsGroup: 10911
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: perigee-nameserver}
      containers:
        - name: nameserver
          image: perigee
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          readinessProbe:
            httpGet: {path: /health, port: 9876}
            initialDelaySeconds: 45
            periodSeconds: 2
          args: [nameserver, --bind, $(POD_IP), --http, "0.0.0.0:9876", --credentials, /etc/credentials/nameserver.pem]
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
          resources:
            requests: {cpu: 50m, memory: 384Mi}
            limits: {memory: 384Mi}
          volumeMounts:
            - {name: credentials, mountPath: /etc/credentials}
            - {name: tmp, mountPath: /tmp}
      volumes:
        # A server refuses a file that all users can read. Without subPath, a renewed one needs no restart.
        - name: credentials
          secret: {secretName: perigee-nameserver, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: perigee-broker
spec:
  serviceName: perigee-broker
  replicas: 3
  # The first start needs all members.
  podManagementPolicy: Parallel
  # A rolling update of parallel pods would restart a member while one with a lower number is down. So the operator
  # restarts them: docs/upgrading.md.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: perigee-broker}
  template:
    metadata:
      labels: {app: perigee-broker}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        fsGroup: 10911
        fsGroupChangePolicy: OnRootMismatch
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: perigee-broker}
      containers:
        - name: broker
          image: perigee
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          readinessProbe:
            httpGet: {path: /health, port: 10911}
            # DNS can keep the former address for 30 s. Clients and members need the new one before the next pod stops.
            initialDelaySeconds: 35
            periodSeconds: 2
          command:
            - bash
            - -c
            - exec perigee broker --config /etc/perigee/broker.conf --http 0.0.0.0:10911 --id $((${HOSTNAME##*-} + 1))
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: NAMESRV_ADDR
              value: perigee-nameserver-0.perigee-nameserver:9876,perigee-nameserver-1.perigee-nameserver:9876
          # No limit for the CPU: a throttled leader is voted out. The memory includes a heap of up to 1 GiB,
          # /dev/shm and the page cache.
          resources:
            requests: {cpu: "2", memory: 3Gi}
            limits: {memory: 3Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/perigee}
            - {name: settings, mountPath: /etc/perigee}
            - {name: credentials, mountPath: /etc/credentials}
            - {name: shm, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: settings
          configMap: {name: perigee}
        - name: credentials
          secret: {secretName: perigee-broker, defaultMode: 0440}
        # 16 MiB, and about 13 MiB for each client process. A pod has 64 MiB without this volume.
        - name: shm
          emptyDir: {medium: Memory, sizeLimit: 1Gi}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: perigee-broker
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: perigee-broker}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: perigee-nameserver
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: perigee-nameserver}
---
# Only for routes: they name the address of the pod.
apiVersion: v1
kind: Service
metadata:
  name: perigee-gateway
spec:
  selector: {app: perigee-gateway}
  ports:
    - {name: routes, port: 19876, protocol: TCP}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: perigee-gateway
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: perigee-gateway}
  template:
    metadata:
      labels: {app: perigee-gateway}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        fsGroup: 10911
      containers:
        - name: gateway
          image: perigee
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          readinessProbe:
            httpGet: {path: /health, port: 19877}
            periodSeconds: 2
          args: [gateway, --bind, $(POD_IP), --http, "0.0.0.0:19877", --nameserver, $(NAMESRV_ADDR),
            --credentials, /etc/credentials/gateway.pem, --secrets, /etc/credentials/gateway.secrets]
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: NAMESRV_ADDR
              value: perigee-nameserver-0.perigee-nameserver:9876,perigee-nameserver-1.perigee-nameserver:9876
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: credentials, mountPath: /etc/credentials}
            - {name: shm, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: credentials
          secret: {secretName: perigee-gateway, defaultMode: 0440}
        - name: shm
          emptyDir: {medium: Memory, sizeLimit: 512Mi}
        - name: tmp
          emptyDir: {}
---
# It listens on the loopback address of its pod, which "kubectl port-forward" reaches. Commands run here too.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: perigee-console
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: perigee-console}
  template:
    metadata:
      labels: {app: perigee-console}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        fsGroup: 10911
      containers:
        - name: console
          image: perigee
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          args: [console, --credentials, /etc/credentials/admin.pem, --token-file, /etc/credentials/console.token]
          env:
            - name: NAMESRV_ADDR
              value: perigee-nameserver-0.perigee-nameserver:9876,perigee-nameserver-1.perigee-nameserver:9876
          resources:
            requests: {cpu: 100m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: credentials, mountPath: /etc/credentials}
            - {name: shm, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: credentials
          secret: {secretName: perigee-console, defaultMode: 0440}
        - name: shm
          emptyDir: {medium: Memory, sizeLimit: 256Mi}
        - name: tmp
          emptyDir: {}
