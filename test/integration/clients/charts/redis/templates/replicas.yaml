{{- if .Values.replicas }}
{{- $name := include "redis.name" . }}
{{- range $suffix := list "replicas" "replicas-headless" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $suffix }}
spec:
  {{- if hasSuffix "headless" $suffix }}
  clusterIP: None
  publishNotReadyAddresses: true
  {{- end }}
  ports:
    - { name: tcp-redis, port: 6379, targetPort: redis }
  selector: {{- include "redis.replicaSelector" $ | nindent 4 }}
---
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-replicas
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-replicas-headless
  selector:
    matchLabels: {{- include "redis.replicaSelector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "redis.replicaSelector" . | nindent 8 }}
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
    spec:
      automountServiceAccountToken: false
      securityContext: { fsGroup: 1001, runAsUser: 1001, runAsGroup: 1001, runAsNonRoot: true }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app.kubernetes.io/instance: {{ .Release.Name }} }
      containers:
        - name: redis
          image: {{ .Values.image }}
          command: [redis-server, /configuration/redis.conf]
          args:
            - --requirepass
            - $(REDISCLI_AUTH)
            - --masterauth
            - $(REDISCLI_AUTH)
            - --replicaof
            - {{ $name }}-master-0.{{ $name }}-headless.{{ .Release.Namespace }}.svc.cluster.local
            - '6379'
            - --replica-announce-ip
            - $(POD_NAME).{{ $name }}-replicas-headless.{{ .Release.Namespace }}.svc.cluster.local
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: REDISCLI_AUTH
              valueFrom: { secretKeyRef: { name: {{ $name }}, key: redis-password } }
          ports:
            - { name: redis, containerPort: 6379 }
          readinessProbe:
            exec: { command: [sh, -c, redis-cli info replication | grep -q master_link_status:up] }
            periodSeconds: 2
            timeoutSeconds: 21
          volumeMounts:
            - { name: configuration, mountPath: /configuration }
            - { name: data, mountPath: /data }
      volumes:
        - name: configuration
          configMap: { name: {{ $name }}-configuration }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: {{ .Values.persistence.size }} }
{{- end }}
