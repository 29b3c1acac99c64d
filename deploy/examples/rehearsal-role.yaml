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
  # The rest is optional. Without it, the changes that depend on these types are unknown.
  - apiGroups: ["", networking.k8s.io]
    resources: [services, ingresses, networkpolicies]
    verbs: [list]
  # `apply` compares each manifest, except a Secret, with its object, and finds what a Helm upgrade would delete.
  - apiGroups: [""]
    resources: [endpoints, podtemplates]
    verbs: [list]
  # Add the groups of your cluster's custom resources.
  - apiGroups:
      - admissionregistration.k8s.io
      - apiextensions.k8s.io
      - apiregistration.k8s.io
      - autoscaling
      - batch
      - certificates.k8s.io
      - coordination.k8s.io
      - discovery.k8s.io
      - flowcontrol.apiserver.k8s.io
      - gateway.networking.k8s.io
      - networking.k8s.io
      - rbac.authorization.k8s.io
      - resource.k8s.io
      - storage.k8s.io
      - storagemigration.k8s.io
    resources: ["*"]
    verbs: [list]
