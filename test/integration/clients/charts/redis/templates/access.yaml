apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "redis.name" . }}
  labels: {{- include "redis.labels" . | nindent 4 }}
automountServiceAccountToken: true
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "redis.name" . }}-headless
  labels: {{- include "redis.labels" . | nindent 4 }}
spec:
  type: ClusterIP
  clusterIP: None
  ports:
    - { name: tcp-redis, port: 6379, targetPort: redis }
  selector: {{- include "redis.selector" . | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "redis.name" . }}-master
  labels: {{- include "redis.labels" . | nindent 4 }}
spec:
  type: ClusterIP
  internalTrafficPolicy: Cluster
  ports:
    - { name: tcp-redis, port: 6379, targetPort: redis }
  selector: {{- include "redis.selector" . | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "redis.name" . }}-master
  labels: {{- include "redis.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "redis.selector" . | nindent 6 }}
