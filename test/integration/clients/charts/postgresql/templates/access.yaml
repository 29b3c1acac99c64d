apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "postgresql.name" . }}
  labels: {{- include "postgresql.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "postgresql.name" . }}
  labels: {{- include "postgresql.labels" . | nindent 4 }}
spec:
  type: ClusterIP
  sessionAffinity: None
  ports:
    - { name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql, nodePort: null }
  selector: {{- include "postgresql.selector" . | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "postgresql.name" . }}-headless
  labels: {{- include "postgresql.labels" . | nindent 4 }}
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - { name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql }
  selector: {{- include "postgresql.selector" . | nindent 4 }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "postgresql.name" . }}
  labels: {{- include "postgresql.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "postgresql.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress:
    - {}
  ingress:
    - ports:
        - port: 5432
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "postgresql.name" . }}
  labels: {{- include "postgresql.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "postgresql.selector" . | nindent 6 }}
