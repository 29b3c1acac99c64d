{{- define "log-collector.name" -}}
{{ .Release.Name }}-log-collector
{{- end }}

{{- define "log-collector.selector" -}}
app.kubernetes.io/name: log-collector
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}
