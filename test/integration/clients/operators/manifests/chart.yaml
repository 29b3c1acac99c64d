# What charts of operators install beside their definitions.
apiVersion: v1
kind: ServiceAccount
metadata: { name: baker, labels: { app.kubernetes.io/name: baker, app.kubernetes.io/managed-by: Helm } }
automountServiceAccountToken: true
---
apiVersion: v1
kind: ConfigMap
metadata: { name: baker, labels: { app.kubernetes.io/name: baker, app.kubernetes.io/managed-by: Helm } }
data:
  config.yaml: |
    leaderElection: true
---
apiVersion: v1
kind: Secret
metadata: { name: baker-webhook }
type: Opaque
stringData: { password: bread }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: baker }
rules:
  - { apiGroups: [bread.example.com], resources: [bakeries, bakeries/status], verbs: ['*'] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: baker }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: baker }
subjects: [{ kind: ServiceAccount, name: baker }]
---
apiVersion: v1
kind: Service
metadata: { name: baker, labels: { app.kubernetes.io/name: baker, app.kubernetes.io/managed-by: Helm } }
spec:
  selector: { app.kubernetes.io/name: baker }
  ports:
    - { name: https, port: 443, targetPort: webhook }
    - { name: metrics, port: 8080, targetPort: 8080 }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: baker, labels: { app.kubernetes.io/name: baker, app.kubernetes.io/managed-by: Helm } }
spec:
  replicas: 0
  selector: { matchLabels: { app.kubernetes.io/name: baker } }
  template:
    metadata:
      labels: { app.kubernetes.io/name: baker, app.kubernetes.io/managed-by: Helm }
      annotations: { prometheus.io/scrape: 'true' }
    spec:
      serviceAccountName: baker
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: manager
          image: registry.example.com/baker:v1
          args: [--leader-elect]
          env:
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
          ports:
            - { name: webhook, containerPort: 9443, protocol: TCP }
          livenessProbe: { httpGet: { path: /healthz, port: 8081 }, initialDelaySeconds: 15 }
          resources: { limits: { cpu: 500m, memory: 128Mi }, requests: { cpu: 10m, memory: 64Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: cert, mountPath: /cert, readOnly: true }]
      volumes: [{ name: cert, secret: { secretName: baker-webhook, defaultMode: 420 } }]
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: { matchLabels: { app.kubernetes.io/name: baker } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: baker }
spec: { minAvailable: 1, selector: { matchLabels: { app.kubernetes.io/name: baker } } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: baker }
spec:
  podSelector: { matchLabels: { app.kubernetes.io/name: baker } }
  policyTypes: [Ingress]
  ingress: [{ ports: [{ port: 9443, protocol: TCP }] }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: baker }
spec:
  rules:
    - host: bread.example.com
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: baker, port: { name: https } } } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: baker }
spec:
  maxReplicas: 3
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: baker }
  metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 80 } } }]
---
apiVersion: bread.example.com/v1
kind: Bakery
metadata: { name: corner }
spec:
  street: Short Lane
  port: http
  flour: rye
  patience: 90s
  shelves: [{ name: top }, { name: top, side: right }]
  tags: [warm]
  template: { apiVersion: v1, kind: ConfigMap, metadata: { name: menu }, data: { today: rolls } }
  values: { any: [1, { thing: true }] }
