# Logs who changed what, and who read Secrets: troupe up --audit-policy FILE
# The first matching rule applies. The first two rules keep Secrets and tokens out of the log, so keep them first.
apiVersion: audit.k8s.io/v1
kind: Policy
# One event per request, when it completes. Long-running requests, such as exec, also get one when they start.
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # Log access to sensitive objects, but never their content.
  - level: Metadata
    resources:
      - group: ''
        resources: [secrets, configmaps, serviceaccounts/token]
      - group: authentication.k8s.io
  - level: Metadata
    resources:
      - group: ''
        # Stream content is never logged, but the URLs can contain commands.
        resources: [pods/exec, pods/attach, pods/portforward, pods/proxy, services/proxy, nodes/proxy]

  # Skip reads, health checks, events and leases.
  - level: None
    nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', /version, /metrics, '/openapi*', '/api*']
  - level: None
    verbs: [get, list, watch]
  - level: None
    resources:
      - group: ''
        resources: [events]
      - group: events.k8s.io
      - group: coordination.k8s.io
        resources: [leases]
      - group: authorization.k8s.io
  # Skip status updates by nodes, controllers and the scheduler.
  - level: None
    userGroups: [system:nodes, system:serviceaccounts:kube-system]
    resources: [{ group: '*', resources: ['*/status'] }]
  - level: None
    users: [system:kube-scheduler]
    resources: [{ group: '', resources: [pods/status] }]

  # Log changes to permissions and certificates in full.
  - level: RequestResponse
    resources:
      - group: rbac.authorization.k8s.io
      - group: certificates.k8s.io

  # Log request bodies for built-in groups only, because custom resources can contain secrets.
  - level: Request
    resources:
      - group: ''
      - group: apps
      - group: batch
      - group: autoscaling
      - group: networking.k8s.io
      - group: policy
      - group: storage.k8s.io
  - level: Metadata
