---
# Source: postgresql/templates/access.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop-postgresql
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: postgresql
      app.kubernetes.io/instance: shop
  policyTypes: [Ingress, Egress]
  egress:
    - {}
  ingress:
    - ports:
        - port: 5432
---
# Source: postgresql/templates/access.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop-postgresql
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: postgresql
      app.kubernetes.io/instance: shop
---
# Source: postgresql/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop-postgresql
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
automountServiceAccountToken: false
---
# Source: postgresql/templates/secret.yaml
apiVersion: v1
kind: Secret
metadata:
  name: shop-postgresql
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
type: Opaque
data:
  postgres-password: b3Blbi1zZXNhbWU=
---
# Source: postgresql/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-postgresql-configuration
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
data:
  postgresql.conf: |
    listen_addresses = '*'
    max_connections = '20'
    shared_buffers = '8MB'
    work_mem = '1021kB'
---
# Source: postgresql/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-postgresql-init-scripts
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
data:
  orders.sql: |
    CREATE TABLE orders (id serial PRIMARY KEY, note text NOT NULL);
    CREATE TABLE visits (revision int NOT NULL);
---
# Source: postgresql/templates/access.yaml
apiVersion: v1
kind: Service
metadata:
  name: shop-postgresql
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
spec:
  type: ClusterIP
  sessionAffinity: None
  ports:
    - { name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql, nodePort: null }
  selector:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
---
# Source: postgresql/templates/access.yaml
apiVersion: v1
kind: Service
metadata:
  name: shop-postgresql-headless
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - { name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql }
  selector:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
---
# Source: postgresql/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop-postgresql
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
spec:
  replicas: 1
  serviceName: shop-postgresql-headless
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {}
  selector:
    matchLabels:
      app.kubernetes.io/name: postgresql
      app.kubernetes.io/instance: shop
      app.kubernetes.io/component: primary
  template:
    metadata:
      name: shop-postgresql
      labels:
        app.kubernetes.io/name: postgresql
        app.kubernetes.io/instance: shop
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/version: "15"
        helm.sh/chart: postgresql-1.0.0
        app.kubernetes.io/component: primary
      annotations:
        checksum/config: b1a8ce7d46b4c2af6e44ab80aeeb38522ac31bc02858ce4d4f2fca00e845c057
    spec:
      serviceAccountName: shop-postgresql
      automountServiceAccountToken: false
      hostNetwork: false
      affinity:
        podAffinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: postgresql
                    app.kubernetes.io/instance: shop
        nodeAffinity:
      securityContext: { fsGroup: 999, fsGroupChangePolicy: Always, supplementalGroups: [], sysctls: [] }
      initContainers:
        - name: disk-permissions
          image: troupe/test-postgresql:1
          command:
            - sh
            - -ec
            - |
              mkdir -p /disk/data /disk/run
              chown 999:999 /disk/data /disk/run
          securityContext: { runAsUser: 0, runAsNonRoot: false, seccompProfile: { type: RuntimeDefault } }
          volumeMounts:
            - { name: data, mountPath: /disk }
      containers:
        - name: postgresql
          image: troupe/test-postgresql:1
          imagePullPolicy: IfNotPresent
          args: [postgres, -c, config_file=/etc/postgresql/postgresql.conf]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            privileged: false
            readOnlyRootFilesystem: true
            runAsGroup: 999
            runAsNonRoot: true
            runAsUser: 999
            seLinuxOptions: {}
            seccompProfile: { type: RuntimeDefault }
          env:
            - { name: PGDATA, value: /var/lib/postgresql/data/pgdata }
            - { name: POSTGRES_DB, value: shop }
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef: { name: shop-postgresql, key: postgres-password }
          ports:
            - { name: tcp-postgresql, containerPort: 5432 }
          startupProbe:
            exec:
              command: &ready [sh, -c, exec pg_isready -U postgres -h 127.0.0.1 -p 5432]
            periodSeconds: 1
            timeoutSeconds: 20
            failureThreshold: 120
          livenessProbe:
            exec: { command: *ready }
            periodSeconds: 10
            timeoutSeconds: 20
            failureThreshold: 6
          readinessProbe:
            exec: { command: *ready }
            periodSeconds: 2
            timeoutSeconds: 20
            failureThreshold: 6
          resources:
            requests: { cpu: 50m, memory: 64Mi, ephemeral-storage: 50Mi }
            limits: { memory: 256Mi, ephemeral-storage: 2Gi }
          volumeMounts:
            - { name: scratch, mountPath: /tmp, subPath: tmp }
            - { name: shared-memory, mountPath: /dev/shm }
            - { name: configuration, mountPath: /etc/postgresql/postgresql.conf, subPath: postgresql.conf }
            - { name: init-scripts, mountPath: /docker-entrypoint-initdb.d/ }
            - { name: data, mountPath: /var/lib/postgresql/data, subPath: data }
            - { name: data, mountPath: /var/run/postgresql, subPath: run }
            - { name: backup, mountPath: /backup, readOnly: true }
      volumes:
        - name: scratch
          emptyDir: {}
        - name: shared-memory
          emptyDir: { medium: Memory }
        - name: configuration
          configMap: { name: shop-postgresql-configuration }
        - name: init-scripts
          configMap: { name: shop-postgresql-init-scripts }
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: backup
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
---
# Source: postgresql/templates/backup.yaml
apiVersion: batch/v1
kind: CronJob
metadata:
  name: shop-postgresql-pgdump
  labels:
    app.kubernetes.io/name: postgresql
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "15"
    helm.sh/chart: postgresql-1.0.0
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 1
  successfulJobsHistoryLimit: 3
  jobTemplate:
    spec:
      template:
        metadata:
          labels: { app.kubernetes.io/component: pg_dump }
        spec:
          restartPolicy: OnFailure
          serviceAccountName: shop-postgresql
          automountServiceAccountToken: false
          securityContext: { runAsUser: 999, runAsGroup: 999, runAsNonRoot: true, fsGroup: 999, fsGroupChangePolicy: OnRootMismatch }
          containers:
            - name: client
              image: troupe/test-postgresql:1
              command: [sh, -ec, "pg_dump --clean --if-exists --no-owner --file=/backup/dump.new; mv /backup/dump.new /backup/dump.sql"]
              env:
                - { name: PGUSER, value: postgres }
                - { name: PGDATABASE, value: shop }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: data, mountPath: /var/run/postgresql, subPath: run }
                - { name: backup, mountPath: /backup }
          volumes:
            - name: data
              persistentVolumeClaim: { claimName: data-shop-postgresql-0 }
            - name: backup
              persistentVolumeClaim: { claimName: backup-shop-postgresql-0 }
