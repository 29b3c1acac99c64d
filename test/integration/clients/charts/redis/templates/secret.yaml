{{- $known := lookup "v1" "Secret" .Release.Namespace (include "redis.name" .) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "redis.name" . }}
  labels: {{- include "redis.labels" . | nindent 4 }}
type: Opaque
data:
  {{- if .Values.auth.password }}
  redis-password: {{ .Values.auth.password | b64enc }}
  {{- else if $known }}
  redis-password: {{ index $known.data "redis-password" }}
  {{- else }}
  redis-password: {{ randAlphaNum 10 | b64enc }}
  {{- end }}
