{{- if .Values.networkPolicy }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "redis.name" . }}
spec:
  podSelector:
    matchExpressions:
      - { key: app.kubernetes.io/name, operator: In, values: [redis, redis-replica] }
      - { key: app.kubernetes.io/instance, operator: In, values: [{{ .Release.Name }}] }
  ingress:
    - ports: [{ port: redis }]
      from:
        - podSelector:
            matchLabels: { {{ include "redis.name" . }}-client: 'true' }
        - podSelector:
            matchLabels: {{- include "redis.replicaSelector" . | nindent 14 }}
{{- end }}
