/**
 * The default RBAC roles and bindings of Kubernetes 1.37, as tables that default-roles.ts parses.
 *
 * Each role is a line with its name, followed by indented rules. A rule is `VERBS GROUPS:RESOURCES[NAMES]`, where an
 * empty group is the core group, or `VERBS PATHS`. `read`, `write` and `manage` are shorthands for several verbs. After
 * a role's name, `+view` aggregates the role into `view`, and `<view` makes it the aggregated role `view`. Troupe's own
 * roles start with `troupe:`.
 */
export const CLUSTER_ROLES = `
admin <admin
cluster-admin
  * *:*
  * *
edit +admin <edit
system:aggregate-to-admin +admin
  create authorization.k8s.io:localsubjectaccessreviews
  manage rbac.authorization.k8s.io:rolebindings,roles
system:aggregate-to-edit +edit
  read :pods/attach,pods/exec,pods/portforward,pods/proxy,secrets,services/proxy
  impersonate :serviceaccounts
  write :pods,pods/attach,pods/exec,pods/portforward,pods/proxy
  create :pods/eviction
  write :configmaps,persistentvolumeclaims,replicationcontrollers,replicationcontrollers/scale,secrets,serviceaccounts,services,services/proxy
  create :serviceaccounts/token
  write ,events.k8s.io:events
  write apps:daemonsets,deployments,deployments/rollback,deployments/scale,replicasets,replicasets/scale,statefulsets,statefulsets/scale
  write autoscaling:horizontalpodautoscalers
  write batch:cronjobs,jobs
  write extensions:daemonsets,deployments,deployments/rollback,deployments/scale,ingresses,networkpolicies,replicasets,replicasets/scale,replicationcontrollers/scale
  write policy:poddisruptionbudgets
  write networking.k8s.io:ingresses,networkpolicies
  manage coordination.k8s.io:leases
  write resource.k8s.io:resourceclaims,resourceclaimtemplates
system:aggregate-to-view +view
  read :configmaps,endpoints,persistentvolumeclaims,persistentvolumeclaims/status,pods,replicationcontrollers,replicationcontrollers/scale,serviceaccounts,services,services/status
  read :bindings,limitranges,namespaces/status,pods/log,pods/status,replicationcontrollers/status,resourcequotas,resourcequotas/status
  read :namespaces
  get :pods/placement
  read ,events.k8s.io:events
  read discovery.k8s.io:endpointslices
  read apps:controllerrevisions,daemonsets,daemonsets/status,deployments,deployments/scale,deployments/status,replicasets,replicasets/scale,replicasets/status,statefulsets,statefulsets/scale,statefulsets/status
  read autoscaling:horizontalpodautoscalers,horizontalpodautoscalers/status
  read batch:cronjobs,cronjobs/status,jobs,jobs/status
  read extensions:daemonsets,daemonsets/status,deployments,deployments/scale,deployments/status,ingresses,ingresses/status,networkpolicies,replicasets,replicasets/scale,replicasets/status,replicationcontrollers/scale
  read policy:poddisruptionbudgets,poddisruptionbudgets/status
  read networking.k8s.io:ingresses,ingresses/status,networkpolicies
  read resource.k8s.io:resourceclaims,resourceclaims/status,resourceclaimtemplates
system:auth-delegator
  create authentication.k8s.io:tokenreviews
  create authorization.k8s.io:subjectaccessreviews
system:basic-user
  create authorization.k8s.io:selfsubjectaccessreviews,selfsubjectrulesreviews
  create authentication.k8s.io:selfsubjectreviews
system:certificates.k8s.io:certificatesigningrequests:nodeclient
  create certificates.k8s.io:certificatesigningrequests/nodeclient
system:certificates.k8s.io:certificatesigningrequests:selfnodeclient
  create certificates.k8s.io:certificatesigningrequests/selfnodeclient
system:certificates.k8s.io:kube-apiserver-client-approver
  approve certificates.k8s.io:signers[kubernetes.io/kube-apiserver-client]
system:certificates.k8s.io:kube-apiserver-client-kubelet-approver
  approve certificates.k8s.io:signers[kubernetes.io/kube-apiserver-client-kubelet]
system:certificates.k8s.io:kubelet-serving-approver
  approve certificates.k8s.io:signers[kubernetes.io/kubelet-serving]
system:certificates.k8s.io:legacy-unknown-approver
  approve certificates.k8s.io:signers[kubernetes.io/legacy-unknown]
system:cluster-trust-bundle-discovery
  read certificates.k8s.io:clustertrustbundles
system:discovery
  get /api,/api/*,/apis,/apis/*,/healthz,/livez,/openapi,/openapi/*,/readyz,/version,/version/
system:heapster
  read :events,namespaces,nodes,pods
  read extensions:deployments
system:kube-aggregator
  read :endpoints,services
system:kube-controller-manager
  record events
  create coordination.k8s.io:leases
  get,update coordination.k8s.io:leases[kube-controller-manager]
  create :secrets,serviceaccounts
  delete :secrets
  get :configmaps,namespaces,secrets,serviceaccounts
  update :secrets,serviceaccounts
  create authentication.k8s.io:tokenreviews
  create authorization.k8s.io:subjectaccessreviews
  list,watch *:*
  create :serviceaccounts/token
system:kube-dns
  list,watch :endpoints,services
system:kube-scheduler
  record events
  create coordination.k8s.io:leases
  get,list,update,watch coordination.k8s.io:leases[kube-scheduler]
  manage coordination.k8s.io:leasecandidates
  read :nodes
  delete,get,list,watch :pods
  create :bindings,pods/binding
  patch,update :pods/status
  read :replicationcontrollers,services
  read apps,extensions:replicasets
  read apps:statefulsets
  read policy:poddisruptionbudgets
  read :persistentvolumeclaims,persistentvolumes
  create authentication.k8s.io:tokenreviews
  create authorization.k8s.io:subjectaccessreviews
  read storage.k8s.io:csinodes
  read storage.k8s.io:volumeattachments
  read :namespaces
  read storage.k8s.io:csidrivers
  read storage.k8s.io:csistoragecapacities
  read resource.k8s.io:deviceclasses
  get,list,patch,update,watch resource.k8s.io:resourceclaims
  get,list,patch,update,watch resource.k8s.io:resourceclaims/status
  update :pods/finalizers
  read resource.k8s.io:resourceslices
  create,delete resource.k8s.io:resourceclaims
  read resource.k8s.io:devicetaintrules
  patch,update resource.k8s.io:resourceclaims/binding
system:kubelet-api-admin
  read :nodes
  proxy :nodes
  * :nodes/log,nodes/metrics,nodes/proxy,nodes/stats
  * :nodes/configz,nodes/healthz,nodes/pods
system:monitoring
  get /flagz,/healthz,/healthz/*,/livez,/livez/*,/metrics,/metrics/slis,/readyz,/readyz/*,/statusz
  get :nodes/metrics
system:node
  create authentication.k8s.io:tokenreviews
  create authorization.k8s.io:localsubjectaccessreviews,subjectaccessreviews
  read :services
  create,get,list,watch :nodes
  patch,update :nodes/status
  patch,update :nodes
  record events
  read :pods
  create,delete :pods
  patch,update :pods/status
  create :pods/eviction
  read :configmaps,secrets
  get :persistentvolumeclaims,persistentvolumes
  get :endpoints
  create,get,list,watch certificates.k8s.io:certificatesigningrequests
  create,delete,get,patch,update coordination.k8s.io:leases
  get storage.k8s.io:volumeattachments
  create :serviceaccounts/token
  get,patch,update :persistentvolumeclaims/status
  read storage.k8s.io:csidrivers
  create,delete,get,patch,update storage.k8s.io:csinodes
  read node.k8s.io:runtimeclasses
  get resource.k8s.io:resourceclaims
  deletecollection resource.k8s.io:resourceslices
  read certificates.k8s.io:clustertrustbundles
  get :serviceaccounts
  create,get,list,watch certificates.k8s.io:podcertificaterequests
system:node-bootstrapper
  create,get,list,watch certificates.k8s.io:certificatesigningrequests
system:node-problem-detector
  get :nodes
  patch :nodes/status
  record events
system:node-proxier
  list,watch :endpoints,services
  read :nodes
  record events
  list,watch networking.k8s.io:servicecidrs
  list,watch discovery.k8s.io:endpointslices
system:persistent-volume-provisioner
  create,delete,get,list,watch :persistentvolumes
  get,list,update,watch :persistentvolumeclaims
  read storage.k8s.io:storageclasses
  watch :events
  record events
system:public-info-viewer
  get /healthz,/livez,/readyz,/version,/version/
system:service-account-issuer-discovery
  get /.well-known/openid-configuration,/.well-known/openid-configuration/,/openid/v1/jwks,/openid/v1/jwks/
system:volume-scheduler
  get,list,patch,update,watch :persistentvolumes
  read storage.k8s.io:storageclasses
  get,list,patch,update,watch :persistentvolumeclaims
view +edit <view
troupe:metrics-reader +view
  read metrics.k8s.io:nodes,pods
troupe:pod-fault-user +edit
  create,delete troupe.dev:podfaults
troupe:volume-backup-reader +view
  read backup.troupe.dev:backupruns,volumebackups,volumetransfers
troupe:volume-backup-user +edit
  create,delete backup.troupe.dev:backupruns,volumetransfers
`;

/** Namespaced roles, named `namespace/name`. */
export const NAMESPACE_ROLES = `
kube-public/system:controller:bootstrap-signer
  read :configmaps
  update :configmaps[cluster-info]
  record events
kube-system/extension-apiserver-authentication-reader
  read :configmaps[extension-apiserver-authentication]
kube-system/system::leader-locking-kube-controller-manager
  create,get,list,update,watch coordination.k8s.io:leases
  create,get,list,update,watch coordination.k8s.io:leasecandidates
kube-system/system::leader-locking-kube-scheduler
  create,get,list,update,watch coordination.k8s.io:leases
  create,get,list,update,watch coordination.k8s.io:leasecandidates
kube-system/system:controller:bootstrap-signer
  read :secrets
kube-system/system:controller:cloud-provider
  create,get,list,watch :configmaps
kube-system/system:controller:token-cleaner
  delete,get,list,watch :secrets
  record events
`;

/**
 * Each line has a role, which also names the binding, and its subjects: groups, users, or service accounts in
 * kube-system.
 */
export const CLUSTER_BINDINGS = `
cluster-admin group:system:masters
system:basic-user group:system:authenticated
system:cluster-trust-bundle-discovery group:system:serviceaccounts
system:discovery group:system:authenticated
system:kube-controller-manager user:system:kube-controller-manager
system:kube-dns account:kube-dns
system:kube-scheduler user:system:kube-scheduler
system:monitoring group:system:monitoring
system:node
system:node-proxier user:system:kube-proxy
system:public-info-viewer group:system:authenticated group:system:unauthenticated
system:service-account-issuer-discovery group:system:serviceaccounts
system:volume-scheduler user:system:kube-scheduler
`;

/** A binding's name follows in brackets if it differs from the role's. */
export const NAMESPACE_BINDINGS = `
kube-public/system:controller:bootstrap-signer account:bootstrap-signer
kube-system/extension-apiserver-authentication-reader[system::extension-apiserver-authentication-reader] user:system:kube-controller-manager user:system:kube-scheduler
kube-system/system::leader-locking-kube-controller-manager user:system:kube-controller-manager account:kube-controller-manager account:leader-election-controller
kube-system/system::leader-locking-kube-scheduler user:system:kube-scheduler account:kube-scheduler
kube-system/system:controller:bootstrap-signer account:bootstrap-signer
kube-system/system:controller:cloud-provider account:cloud-provider
kube-system/system:controller:token-cleaner account:token-cleaner
`;
