# An adapter of custom and external metrics, with the rights that an API server of its own needs and no others.
apiVersion: v1
kind: ServiceAccount
metadata: { name: adapter, namespace: adapter }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: adapter-asks-for-rights }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: 'system:auth-delegator' }
subjects: [{ kind: ServiceAccount, name: adapter, namespace: adapter }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: adapter-knows-the-gateway, namespace: kube-system }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: extension-apiserver-authentication-reader }
subjects: [{ kind: ServiceAccount, name: adapter, namespace: adapter }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: adapter-finds-pods, namespace: adapter }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
subjects: [{ kind: ServiceAccount, name: adapter, namespace: adapter }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: adapter, namespace: adapter }
spec:
  selector: { matchLabels: { app: adapter } }
  template:
    metadata: { labels: { app: adapter } }
    spec:
      serviceAccountName: adapter
      containers:
        - name: adapter
          image: troupe/test-metrics-adapter:1
          command: [adapter, --secure-port=6443, --cert-dir=/tmp/certificates]
          ports: [{ name: https, containerPort: 6443 }, { name: http, containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /readyz, port: https, scheme: HTTPS }, periodSeconds: 2, timeoutSeconds: 10 }
---
apiVersion: v1
kind: Service
metadata: { name: adapter, namespace: adapter }
spec:
  selector: { app: adapter }
  ports: [{ name: https, port: 443, targetPort: https }, { name: http, port: 8080, targetPort: http }]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: v1beta2.custom.metrics.k8s.io }
spec:
  group: custom.metrics.k8s.io
  version: v1beta2
  service: { name: adapter, namespace: adapter }
  insecureSkipTLSVerify: true
  groupPriorityMinimum: 100
  versionPriority: 100
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: v1beta1.external.metrics.k8s.io }
spec:
  group: external.metrics.k8s.io
  version: v1beta1
  service: { name: adapter, namespace: adapter }
  insecureSkipTLSVerify: true
  groupPriorityMinimum: 100
  versionPriority: 100
