{{- $name := include "postgresql.name" . }}
{{- $known := lookup "v1" "Secret" .Release.Namespace $name }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "postgresql.labels" . | nindent 4 }}
type: Opaque
data:
  {{- if .Values.auth.password }}
  postgres-password: {{ .Values.auth.password | b64enc }}
  {{- else if $known }}
  postgres-password: {{ index $known.data "postgres-password" }}
  {{- else }}
  postgres-password: {{ randAlphaNum 16 | b64enc }}
  {{- end }}
