# A database of three: one takes writes, the others copy it, and each finds the first by the name that its StatefulSet gives it.
apiVersion: v1
kind: Service
metadata: { name: db, labels: { app: db } }
spec:
  clusterIP: None
  ports: [{ name: redis, port: 6379 }]
  selector: { app: db }
---
apiVersion: v1
kind: Service
metadata: { name: db-read, labels: { app: db } }
spec:
  ports: [{ name: redis, port: 6379 }]
  selector: { app: db }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  replicas: 3
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: db } } }
      containers:
        - name: redis
          image: troupe/test-redis:1
          command:
            - sh
            - -c
            - |
              [ "$HOSTNAME" = db-0 ] || follow='--replicaof db-0.db 6379'
              exec redis-server --protected-mode no --dir /data --appendonly yes $follow
          ports: [{ name: redis, containerPort: 6379 }]
          readinessProbe: { exec: { command: [redis-cli, ping] }, periodSeconds: 1 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Mi } } }
