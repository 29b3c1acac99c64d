{{- define "postgresql.name" -}}
{{ .Release.Name }}-postgresql
{{- end }}

{{- define "postgresql.selector" -}}
app.kubernetes.io/name: postgresql
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "postgresql.labels" -}}
{{ include "postgresql.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* The spec of a pod that reaches the server through its socket, which lies on the same disk: no name or address is needed. */}}
{{- define "postgresql.client" -}}
restartPolicy: {{ .restartPolicy }}
serviceAccountName: {{ include "postgresql.name" .chart }}
automountServiceAccountToken: false
securityContext: { runAsUser: 999, runAsGroup: 999, runAsNonRoot: true, fsGroup: 999, fsGroupChangePolicy: OnRootMismatch }
containers:
  - name: client
    image: {{ .chart.Values.image }}
    command: [sh, -ec, {{ .script | quote }}]
    env:
      - { name: PGUSER, value: postgres }
      - { name: PGDATABASE, value: {{ .chart.Values.auth.database }} }
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: { drop: [ALL] }
    volumeMounts:
      - { name: data, mountPath: /var/run/postgresql, subPath: run }
      - { name: backup, mountPath: /backup }
volumes:
  - name: data
    persistentVolumeClaim: { claimName: data-{{ include "postgresql.name" .chart }}-0 }
  - name: backup
    persistentVolumeClaim: { claimName: backup-{{ include "postgresql.name" .chart }}-0 }
{{- end }}
