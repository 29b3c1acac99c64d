apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "postgresql.name" . }}-configuration
  labels: {{- include "postgresql.labels" . | nindent 4 }}
data:
  postgresql.conf: |
    listen_addresses = '*'
    {{- range $name, $value := .Values.configuration }}
    {{ $name }} = {{ $value | squote }}
    {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "postgresql.name" . }}-init-scripts
  labels: {{- include "postgresql.labels" . | nindent 4 }}
data: {{- toYaml .Values.initdb | nindent 2 }}
