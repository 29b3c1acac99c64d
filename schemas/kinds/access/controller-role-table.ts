/**
 * The roles of Kubernetes' controllers, in the format of default-role-table.ts. Each is bound to the service account of
 * the same name in kube-system.
 */
export const CONTROLLER_ROLES = `
attachdetach-controller
  list,watch :persistentvolumeclaims,persistentvolumes
  read :nodes
  patch,update :nodes/status
  list,watch :pods
  record events
  create,delete,get,list,watch storage.k8s.io:volumeattachments
  read storage.k8s.io:csidrivers
  read storage.k8s.io:csinodes
certificate-controller
  delete,get,list,watch certificates.k8s.io:certificatesigningrequests
  update certificates.k8s.io:certificatesigningrequests/approval,certificatesigningrequests/status
  approve certificates.k8s.io:signers[kubernetes.io/kube-apiserver-client-kubelet]
  sign certificates.k8s.io:signers[kubernetes.io/kube-apiserver-client,kubernetes.io/kube-apiserver-client-kubelet,kubernetes.io/kubelet-serving,kubernetes.io/legacy-unknown]
  create authorization.k8s.io:subjectaccessreviews
  record events
clusterrole-aggregation-controller
  escalate,get,list,patch,update,watch rbac.authorization.k8s.io:clusterroles
cronjob-controller
  get,list,update,watch batch:cronjobs
  create,delete,get,list,patch,update,watch batch:jobs
  update batch:cronjobs/status
  update batch:cronjobs/finalizers
  delete,list,watch :pods
  record events
daemon-set-controller
  read apps,extensions:daemonsets
  update apps,extensions:daemonsets/status
  update apps,extensions:daemonsets/finalizers
  list,watch :nodes
  create,delete,list,patch,watch :pods
  create :pods/binding
  create,delete,get,list,patch,update,watch apps:controllerrevisions
  record events
deployment-controller
  get,list,update,watch apps,extensions:deployments
  update apps,extensions:deployments/status
  update apps,extensions:deployments/finalizers
  create,delete,get,list,patch,update,watch apps,extensions:replicasets
  get,list,update,watch :pods
  record events
device-taint-eviction-controller
  delete,get,list,watch :pods
  patch,update :pods/status
  read resource.k8s.io:resourceclaims
  read resource.k8s.io:resourceslices
  read resource.k8s.io:deviceclasses
  record events
  patch,update resource.k8s.io:devicetaintrules/status
  read resource.k8s.io:devicetaintrules
disruption-controller
  read apps,extensions:deployments
  read apps,extensions:replicasets
  read :replicationcontrollers
  read policy:poddisruptionbudgets
  read apps:statefulsets
  update policy:poddisruptionbudgets/status
  patch,update :pods/status
  get *:*/scale
  record events
endpoint-controller
  read :pods,services
  create,delete,get,list,update,watch :endpoints
  create :endpoints/restricted
  record events
endpointslice-controller
  read :nodes,pods,services
  update :services/finalizers
  create,delete,get,list,update,watch discovery.k8s.io:endpointslices
  record events
endpointslicemirroring-controller
  read :endpoints,services
  update :services/finalizers
  update :endpoints/finalizers
  create,delete,get,list,update,watch discovery.k8s.io:endpointslices
  record events
ephemeral-volume-controller
  read :pods
  update :pods/finalizers
  create,get,list,watch :persistentvolumeclaims
  record events
expand-controller
  get,list,patch,update,watch :persistentvolumes
  patch,update :persistentvolumeclaims/status
  read :persistentvolumeclaims
  record events
generic-garbage-collector
  delete,get,list,patch,update,watch *:*
  record events
horizontal-pod-autoscaler
  read autoscaling:horizontalpodautoscalers
  update autoscaling:horizontalpodautoscalers/status
  get,update *:*/scale
  list,watch :pods
  list,watch metrics.k8s.io:pods
  read custom.metrics.k8s.io:*
  read external.metrics.k8s.io:*
  record events
job-controller
  get,list,patch,update,watch batch:jobs
  update batch:jobs/status
  update batch:jobs/finalizers
  create,delete,list,patch,watch :pods
  record events
kube-apiserver-serving-clustertrustbundle-publisher
  attest certificates.k8s.io:signers[kubernetes.io/kube-apiserver-serving]
  create,delete,list,update,watch certificates.k8s.io:clustertrustbundles
  record events
legacy-service-account-token-cleaner
  get :configmaps[kube-apiserver-legacy-service-account-token-tracking]
  delete,patch :secrets
namespace-controller
  delete,get,list,watch :namespaces
  update :namespaces/finalize,namespaces/status
  delete,deletecollection,get,list,watch *:*
node-controller
  delete,get,list,patch,update,watch :nodes
  patch,update :nodes/status
  patch,update :pods/status
  delete,get,list,watch :pods
  read coordination.k8s.io:leases
  record events
persistent-volume-binder
  create,delete,get,list,update,watch :persistentvolumes
  update :persistentvolumes/status
  get,list,update,watch :persistentvolumeclaims
  update :persistentvolumeclaims/status
  create,delete,get,list,watch :pods
  read storage.k8s.io:storageclasses
  list,watch :nodes
  record events
  watch :events
pod-garbage-collector
  delete,list,watch :pods
  read :nodes
  patch :pods/status
podcertificaterequestcleaner
  delete,get,list,watch certificates.k8s.io:podcertificaterequests
pv-protection-controller
  get,list,update,watch :persistentvolumes
  record events
pvc-protection-controller
  get,list,update,watch :persistentvolumeclaims
  update :persistentvolumeclaims/status
  read :pods
  record events
replicaset-controller
  get,list,update,watch apps,extensions:replicasets
  update apps,extensions:replicasets/status
  update apps,extensions:replicasets/finalizers
  create,delete,list,patch,watch :pods
  record events
replication-controller
  get,list,update,watch :replicationcontrollers
  update :replicationcontrollers/status
  update :replicationcontrollers/finalizers
  create,delete,list,patch,watch :pods
  record events
resource-claim-controller
  read :pods
  update :pods/finalizers
  create,delete,get,list,watch resource.k8s.io:resourceclaims
  patch,update resource.k8s.io:resourceclaims,resourceclaims/status
  patch,update :pods/status
  record events
  patch,update resource.k8s.io:resourceclaims/binding
resourcequota-controller
  list,watch *:*
  update :resourcequotas/status
  record events
root-ca-cert-publisher
  create,update :configmaps
  record events
route-controller
  list,watch :nodes
  patch :nodes/status
  record events
selinux-warning-controller
  record events
  read :persistentvolumes
  read :persistentvolumeclaims
  read :pods
  read storage.k8s.io:csidrivers
service-account-controller
  create :serviceaccounts
  record events
service-cidrs-controller
  get,list,patch,update,watch networking.k8s.io:servicecidrs
  patch,update networking.k8s.io:servicecidrs/finalizers
  patch,update networking.k8s.io:servicecidrs/status
  read networking.k8s.io:ipaddresses
  record events
service-controller
  read :services
  patch,update :services/status
  list,watch :nodes
  record events
statefulset-controller
  list,watch :pods
  read apps:statefulsets
  update apps:statefulsets/status
  update apps:statefulsets/finalizers
  create,delete,get,patch,update :pods
  create,delete,get,list,patch,update,watch apps:controllerrevisions
  create,get,list,watch :persistentvolumeclaims
  delete,update :persistentvolumeclaims
  update :pods/finalizers
  record events
storage-version-migrator-controller
  list,patch *:*
  get apiextensions.k8s.io:customresourcedefinitions
  patch apiextensions.k8s.io:customresourcedefinitions/status
  update storagemigration.k8s.io:storageversionmigrations/status
ttl-after-finished-controller
  delete,get,list,watch batch:jobs
  record events
ttl-controller
  list,patch,update,watch :nodes
  record events
validatingadmissionpolicy-status-controller
  read admissionregistration.k8s.io:validatingadmissionpolicies
  get,patch,update admissionregistration.k8s.io:validatingadmissionpolicies/status
  record events
volumeattributesclass-protection-controller
  read :persistentvolumeclaims
  read :persistentvolumes
  get,list,update,watch storage.k8s.io:volumeattributesclasses
  record events
`;
