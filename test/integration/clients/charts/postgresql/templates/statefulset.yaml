apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "postgresql.name" . }}
  labels: {{- include "postgresql.labels" . | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ include "postgresql.name" . }}-headless
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {}
  selector:
    matchLabels: {{- include "postgresql.selector" . | nindent 6 }}
      app.kubernetes.io/component: primary
  template:
    metadata:
      name: {{ include "postgresql.name" . }}
      labels: {{- include "postgresql.labels" . | nindent 8 }}
        app.kubernetes.io/component: primary
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
    spec:
      serviceAccountName: {{ include "postgresql.name" . }}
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
                  matchLabels: {{- include "postgresql.selector" . | nindent 20 }}
        nodeAffinity:
      securityContext: { fsGroup: 999, fsGroupChangePolicy: Always, supplementalGroups: [], sysctls: [] }
      initContainers:
        - name: disk-permissions
          image: {{ .Values.image }}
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
          image: {{ .Values.image }}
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
            - { name: POSTGRES_DB, value: {{ .Values.auth.database }} }
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef: { name: {{ include "postgresql.name" . }}, key: postgres-password }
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
          configMap: { name: {{ include "postgresql.name" . }}-configuration }
        - name: init-scripts
          configMap: { name: {{ include "postgresql.name" . }}-init-scripts }
  volumeClaimTemplates:
    {{- range list "data" "backup" }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: {{ . }}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: {{ $.Values.persistence.size }} }
    {{- end }}
