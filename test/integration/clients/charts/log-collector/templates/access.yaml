apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "log-collector.name" . }}
  labels: {{- include "log-collector.selector" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "log-collector.name" . }}
  labels: {{- include "log-collector.selector" . | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [namespaces, pods]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "log-collector.name" . }}
  labels: {{- include "log-collector.selector" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "log-collector.name" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "log-collector.name" . }}
    namespace: {{ .Release.Namespace }}
