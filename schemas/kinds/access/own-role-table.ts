/**
 * Permissions that Troupe's controllers need beyond Kubernetes' default roles, in the format of default-role-table.ts.
 */

/** Roles of controllers that Kubernetes doesn't have. */
export const OWN_CONTROLLER_ROLES = `
alert-receiver-controller
  read troupe.dev:alertreceivers
  patch,update troupe.dev:alertreceivers/status
backup-controller
  create,delete,get,list,patch,update,watch backup.troupe.dev:backuppolicies,backupruns,volumebackups,volumetransfers
  patch,update backup.troupe.dev:backuppolicies/status,backupruns/status,volumebackups/status,volumetransfers/status
  create,get,list,update,watch :persistentvolumes
  create,delete,get,list,update,watch :persistentvolumeclaims
  delete,get,list,watch :pods
  create :pods/eviction
  patch,update :pods/status
  read :namespaces,nodes
  get :secrets
  get storage.k8s.io:storageclasses
default-storage-class-controller
  create,list,watch storage.k8s.io:storageclasses
federation-controller
  read *:*
  patch,update *:*/status
  create,delete,patch,update multicluster.x-k8s.io:works
  create,delete,patch,update troupe.dev:allocations
  create,delete,patch,update apps:replicasets
  delete :configmaps,secrets,serviceaccounts
  update apps:daemonsets/finalizers,deployments/finalizers,replicasets/finalizers,statefulsets/finalizers
  record events
folder-provisioner
  create,delete,get,list,patch,update,watch :persistentvolumes
  get,list,patch,update,watch :persistentvolumeclaims
  read :namespaces,nodes
  read storage.k8s.io:storageclasses
  record events
gateway-controller
  read :configmaps,namespaces,nodes,secrets,services
  create,delete,patch,update :services
  create gateway.networking.k8s.io:gatewayclasses
  read gateway.networking.k8s.io:backendtlspolicies,gatewayclasses,gateways,grpcroutes,httproutes,listenersets,referencegrants,tcproutes,tlsroutes
  patch,update gateway.networking.k8s.io:backendtlspolicies/status,gatewayclasses/status,gateways/status,grpcroutes/status,httproutes/status,listenersets/status,tcproutes/status,tlsroutes/status
  record events
helm-controller
  get,list,patch,update,watch helm.troupe.dev:helmcharts
  delete,get,list,watch helm.troupe.dev:helmrollbacks
  patch,update helm.troupe.dev:helmcharts/status,helmrollbacks/status
  read :secrets,serviceaccounts
  create,delete,get coordination.k8s.io:leases
  record events
ingress-controller
  create,list,watch networking.k8s.io:ingressclasses
  read networking.k8s.io:ingresses
  patch,update networking.k8s.io:ingresses/status
  read :nodes,secrets,services
  record events
log-sink-controller
  read troupe.dev:logsinks
  patch,update troupe.dev:logsinks/status
  read :events
member-link
  read multicluster.x-k8s.io:clusterprofiles,works
  patch,update multicluster.x-k8s.io:clusterprofiles/status,works/status
replacement-controller
  get,list,update,watch :namespaces,nodes
  delete,get,list,watch :pods
  create :pods/eviction
  patch,update :pods/status
  get :persistentvolumeclaims,replicationcontrollers
  get apps:deployments,replicasets
  record events
site-healing-controller
  read :nodes,pods,replicationcontrollers,resourcequotas
  read apps:deployments,replicasets
  read troupe.dev:sites
  patch troupe.dev:sites/status
  create,delete :pods
  record events
  patch :pods
site-placement-controller
  read :namespaces,nodes
  read troupe.dev:allocations,placements,sites
  delete,get,list,watch :serviceaccounts
  patch,update troupe.dev:placements/status
  create,delete,patch,update troupe.dev:allocations
  create,delete,get,list,patch,update,watch :configmaps,persistentvolumeclaims,replicationcontrollers,secrets
  create,delete,get,list,patch,update,watch apps:daemonsets,deployments,replicasets,statefulsets
  create,delete,get,list,patch,update,watch autoscaling:horizontalpodautoscalers
  create,delete,get,list,patch,update,watch batch:cronjobs,jobs
  patch,update *:*/status
  update *:*/finalizers
  record events
`;

/** The CronJob controller uses its service account's creation time to determine since when CronJobs have been run. */
export const OWN_NAMESPACE_ROLES = `
kube-system/system:controller:cronjob-controller
  create,get :serviceaccounts
`;

/** A single controller both signs with bootstrap tokens and deletes expired ones. */
export const OWN_NAMESPACE_BINDINGS = `
kube-system/system:controller:cronjob-controller account:cronjob-controller
kube-system/system:controller:token-cleaner[system:controller:bootstrap-signer:token-cleaner] account:bootstrap-signer
`;
