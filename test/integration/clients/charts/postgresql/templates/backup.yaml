{{- $script := "pg_dump --clean --if-exists --no-owner --file=/backup/dump.new; mv /backup/dump.new /backup/dump.sql" }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "postgresql.name" . }}-pgdump
  labels: {{- include "postgresql.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 1
  successfulJobsHistoryLimit: 3
  jobTemplate:
    spec:
      template:
        metadata:
          labels: { app.kubernetes.io/component: pg_dump }
        spec: {{- include "postgresql.client" (dict "chart" . "restartPolicy" "OnFailure" "script" $script) | nindent 10 }}
