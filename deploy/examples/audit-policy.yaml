# What an audit log is asked for most: who changed what, and who read secrets. `troupe up --audit-policy FILE`.
# The first rule that matches a request counts. Bodies of secrets and tokens are never logged: no rule may come before the first two that would.
apiVersion: audit.k8s.io/v1
kind: Policy
# Each request gets one line, when it is answered. What goes on for long, such as exec, gets one at its beginning too.
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  # Who, when and which one, but never what is in them.
  - level: Metadata
    resources:
      - group: ''
        resources: [secrets, configmaps, serviceaccounts/token]
      - group: authentication.k8s.io
  - level: Metadata
    resources:
      - group: ''
        # What goes through them is in no event, but their URLs may hold commands.
        resources: [pods/exec, pods/attach, pods/portforward, pods/proxy, services/proxy, nodes/proxy]

  # What only looks, or says that it is alive.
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
  # What nodes, controllers and the scheduler report of how things are.
  - level: None
    userGroups: [system:nodes, system:serviceaccounts:kube-system]
    resources: [{ group: '*', resources: ['*/status'] }]
  - level: None
    users: [system:kube-scheduler]
    resources: [{ group: '', resources: [pods/status] }]

  # Who may do what, whole.
  - level: RequestResponse
    resources:
      - group: rbac.authorization.k8s.io
      - group: certificates.k8s.io

  # All other changes, as they were asked for. Custom types may hold anything, so only known groups say what they are asked for.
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
