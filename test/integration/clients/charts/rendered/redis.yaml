---
# Source: redis/templates/access.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop-redis-master
  labels:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "7"
    helm.sh/chart: redis-1.0.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: redis
      app.kubernetes.io/instance: shop
---
# Source: redis/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop-redis
  labels:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "7"
    helm.sh/chart: redis-1.0.0
automountServiceAccountToken: true
---
# Source: redis/templates/secret.yaml
apiVersion: v1
kind: Secret
metadata:
  name: shop-redis
  labels:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "7"
    helm.sh/chart: redis-1.0.0
type: Opaque
data:
  redis-password: b3Blbi1zZXNhbWU=
---
# Source: redis/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-redis-configuration
  labels:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "7"
    helm.sh/chart: redis-1.0.0
data:
  redis.conf: |
    dir /data
    appendonly yes
    appendfsync always
    save ""
    maxmemory 31mb
---
# Source: redis/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-redis-scripts
  labels:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "7"
    helm.sh/chart: redis-1.0.0
data:
  start.sh: |
    #!/bin/sh
    [ -f /etc/redis/redis.conf ] || cp /configuration/redis.conf /etc/redis/redis.conf
    exec redis-server /etc/redis/redis.conf --requirepass "$(cat /secrets/redis-password)"
  ping.sh: |
    #!/bin/sh
    export REDISCLI_AUTH="$(cat /secrets/redis-password)"
    [ "$(timeout "$1" redis-cli -h localhost ping)" = PONG ]
---
# Source: redis/templates/access.yaml
apiVersion: v1
kind: Service
metadata:
  name: shop-redis-headless
  labels:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "7"
    helm.sh/chart: redis-1.0.0
spec:
  type: ClusterIP
  clusterIP: None
  ports:
    - { name: tcp-redis, port: 6379, targetPort: redis }
  selector:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
---
# Source: redis/templates/access.yaml
apiVersion: v1
kind: Service
metadata:
  name: shop-redis-master
  labels:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "7"
    helm.sh/chart: redis-1.0.0
spec:
  type: ClusterIP
  internalTrafficPolicy: Cluster
  ports:
    - { name: tcp-redis, port: 6379, targetPort: redis }
  selector:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
---
# Source: redis/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop-redis-master
  labels:
    app.kubernetes.io/name: redis
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "7"
    helm.sh/chart: redis-1.0.0
spec:
  replicas: 1
  serviceName: shop-redis-headless
  updateStrategy: { type: RollingUpdate }
  selector:
    matchLabels:
      app.kubernetes.io/name: redis
      app.kubernetes.io/instance: shop
  template:
    metadata:
      labels:
        app.kubernetes.io/name: redis
        app.kubernetes.io/instance: shop
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/version: "7"
        helm.sh/chart: redis-1.0.0
      annotations:
        checksum/config: 29ee9cc45113b92d5a00c55f6d75cbb66aa7ad56aca233e5ef7880fe10ab6e38
    spec:
      serviceAccountName: shop-redis
      automountServiceAccountToken: false
      enableServiceLinks: true
      terminationGracePeriodSeconds: 30
      securityContext: { fsGroup: 1001, fsGroupChangePolicy: Always }
      containers:
        - name: redis
          image: troupe/test-redis:1
          command: [sh]
          args: [-c, /scripts/start.sh]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
            runAsGroup: 1001
            runAsNonRoot: true
            runAsUser: 1001
            seccompProfile: { type: RuntimeDefault }
          ports:
            - { name: redis, containerPort: 6379 }
          startupProbe:
            tcpSocket: { port: redis }
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            exec: { command: [sh, -c, /scripts/ping.sh 20] }
            periodSeconds: 5
            timeoutSeconds: 21
            failureThreshold: 5
          readinessProbe:
            exec: { command: [sh, -c, /scripts/ping.sh 20] }
            periodSeconds: 2
            timeoutSeconds: 21
            failureThreshold: 5
          resources:
            requests: { cpu: 50m, memory: 32Mi }
            limits: { memory: 128Mi }
          volumeMounts:
            - { name: scripts, mountPath: /scripts }
            - { name: password, mountPath: /secrets, readOnly: true }
            - { name: configuration, mountPath: /configuration }
            - { name: scratch, mountPath: /etc/redis, subPath: etc }
            - { name: data, mountPath: /data }
      volumes:
        - name: scripts
          configMap: { name: shop-redis-scripts, defaultMode: 0755 }
        - name: password
          secret:
            secretName: shop-redis
            items:
              - { key: redis-password, path: redis-password }
        - name: configuration
          configMap: { name: shop-redis-configuration }
        - name: scratch
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: redis
          app.kubernetes.io/instance: shop
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
