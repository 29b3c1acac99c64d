{{- $visit := printf "until pg_isready; do sleep 1; done; psql -v ON_ERROR_STOP=1 -c 'INSERT INTO visits VALUES (%d)'" .Release.Revision }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "postgresql.name" . }}-migration
  labels: {{- include "postgresql.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  template:
    metadata:
      labels: { app.kubernetes.io/component: migration }
    spec: {{- include "postgresql.client" (dict "chart" . "restartPolicy" "Never" "script" $visit) | nindent 6 }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "postgresql.name" . }}-test
  labels: {{- include "postgresql.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec: {{- include "postgresql.client" (dict "chart" . "restartPolicy" "Never" "script" "psql -tAc 'SELECT count(*) FROM orders'") | nindent 2 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "postgresql.name" . }}-preflight
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: '-5'
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "postgresql.name" . }}-preflight
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 60
  template:
    spec:
      serviceAccountName: {{ include "postgresql.name" . }}-preflight
      restartPolicy: Never
      containers:
        - name: preflight
          image: {{ .Values.image }}
          command: [postgres, --version]
