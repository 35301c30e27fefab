# Three nodes of caucus-kv, in any namespace. See docs/how-to/run-in-kubernetes.md.
#   kubectl apply -f kubernetes.yaml
#   kubectl exec caucus-kv-0 -- caucus init      once, when all three pods run

# The nodes' names. They must find each other before any of them can be ready.
apiVersion: v1
kind: Service
metadata:
  name: caucus-kv-peers
  labels: {app.kubernetes.io/name: caucus-kv}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: caucus-kv}
  ports:
    - {name: peers, port: 7101}
---
# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: caucus-kv
  labels: {app.kubernetes.io/name: caucus-kv}
spec:
  selector: {app.kubernetes.io/name: caucus-kv}
  ports:
    - {name: http, port: 7777}
    - {name: grpc, port: 2379}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: caucus-kv
  labels: {app.kubernetes.io/name: caucus-kv}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: caucus-kv}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: caucus-kv
  labels: {app.kubernetes.io/name: caucus-kv}
spec:
  serviceName: caucus-kv-peers
  replicas: 3 # At least as many as --join-at names.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels: {app.kubernetes.io/name: caucus-kv}
  template:
    metadata:
      labels: {app.kubernetes.io/name: caucus-kv}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 86400 # How long preStop may wait for the other pods.
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity: # Two nodes on one machine are lost together.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: caucus-kv}
      containers:
        - name: caucus-kv
          image: localhost/caucus-kv:latest
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          args:
            - serve
            - "--join-at=caucus-kv-0.caucus-kv-peers:7101,\
               caucus-kv-1.caucus-kv-peers:7101,\
               caucus-kv-2.caucus-kv-peers:7101"
            - --advertise=$(POD_NAME).caucus-kv-peers:7101
            - --listen=0.0.0.0:7101
            - --client=0.0.0.0:7777
            - --grpc=0.0.0.0:2379
            - --data=/var/lib/caucus-kv
            - --space-mib=512 # All data are in memory.
          ports:
            - {name: peers, containerPort: 7101}
            - {name: http, containerPort: 7777}
            - {name: grpc, containerPort: 2379}
          resources:
            requests: {cpu: 250m, memory: 1536Mi}
          startupProbe: # A node reads its log before it answers.
            httpGet: {path: /livez, port: peers}
            periodSeconds: 2
            failureThreshold: 300
            terminationGracePeriodSeconds: 45
          livenessProbe:
            httpGet: {path: /livez, port: peers}
            timeoutSeconds: 5
            terminationGracePeriodSeconds: 45
          readinessProbe:
            httpGet: {path: /readyz, port: peers}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # An update deletes a pod even while another one is down, so the node waits until the others can do without
            # it, and until the Service sends new clients elsewhere. Then comes SIGTERM, at which a leader hands over.
            preStop:
              exec:
                command: [sh, -c, "caucus may-i-stop --wait --nodes localhost:7101; sleep 5"]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/caucus-kv}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 4Gi}
