apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "redis.name" . }}-master
  labels: {{- include "redis.labels" . | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ include "redis.name" . }}-headless
  updateStrategy: { type: RollingUpdate }
  selector:
    matchLabels: {{- include "redis.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "redis.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
    spec:
      serviceAccountName: {{ include "redis.name" . }}
      automountServiceAccountToken: false
      enableServiceLinks: true
      terminationGracePeriodSeconds: 30
      securityContext: { fsGroup: 1001, fsGroupChangePolicy: Always }
      containers:
        - name: redis
          image: {{ .Values.image }}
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
          configMap: { name: {{ include "redis.name" . }}-scripts, defaultMode: 0755 }
        - name: password
          secret:
            secretName: {{ include "redis.name" . }}
            items:
              - { key: redis-password, path: redis-password }
        - name: configuration
          configMap: { name: {{ include "redis.name" . }}-configuration }
        - name: scratch
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{- include "redis.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: {{ .Values.persistence.size }} }
