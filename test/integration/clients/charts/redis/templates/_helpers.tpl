{{- define "redis.name" -}}
{{ .Release.Name }}-redis
{{- end }}

{{- define "redis.selector" -}}
app.kubernetes.io/name: redis
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "redis.labels" -}}
{{ include "redis.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- define "redis.replicaSelector" -}}
app.kubernetes.io/name: redis-replica
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}
