# All that `troupe chaos rehearse` needs. Grant it with a ClusterRoleBinding. See docs/chaos/rehearsal.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rehearsal
rules:
  - apiGroups: [""]
    resources: [nodes, namespaces, pods, replicationcontrollers, persistentvolumes, persistentvolumeclaims, resourcequotas, limitranges, serviceaccounts, configmaps]
    verbs: [list]
  - apiGroups: [apps, batch, policy]
    resources: [deployments, replicasets, statefulsets, daemonsets, controllerrevisions, jobs, poddisruptionbudgets]
    verbs: [list]
  - apiGroups: [storage.k8s.io, scheduling.k8s.io, node.k8s.io]
    resources: [storageclasses, csidrivers, csinodes, priorityclasses, runtimeclasses]
    verbs: [list]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations, mutatingadmissionpolicies, validatingadmissionpolicies]
    verbs: [list]
  # Optional: `apply` can recognize an unchanged object of any built-in type that it may list, except Secrets.
  - apiGroups: ["", networking.k8s.io, autoscaling, batch]
    resources: [services, ingresses, networkpolicies, horizontalpodautoscalers, cronjobs]
    verbs: [list]
