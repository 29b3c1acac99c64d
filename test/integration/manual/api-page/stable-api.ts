/**
 * The stable resources of Kubernetes v1.37 and of metrics-server, as their discovery lists them: names, kinds, scope,
 * verbs (as letters), short names, categories and subresources.
 */
export interface ApiRow {
  /** `apps/v1`. */
  readonly groupVersion: string;
  /** `deployments`, `deployments/scale`. */
  readonly resource: string;
  /** Includes the group and version if they differ from the resource's: `autoscaling/v1.Scale`. */
  readonly kind: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
}

export const verbNames = {
  c: 'create',
  d: 'delete',
  x: 'deletecollection',
  g: 'get',
  l: 'list',
  p: 'patch',
  u: 'update',
  w: 'watch',
} as const;

const table = `
v1
 bindings Binding namespaced c
 componentstatuses ComponentStatus cluster gl short=cs
 configmaps ConfigMap namespaced cdglpuwx short=cm
 endpoints Endpoints namespaced cdglpuwx short=ep
 events Event namespaced cdglpuwx short=ev
 limitranges LimitRange namespaced cdglpuwx short=limits
 namespaces Namespace cluster cdglpuw short=ns
  /finalize Namespace u
  /status Namespace gpu
 nodes Node cluster cdglpuwx short=no
  /proxy NodeProxyOptions cdgpu
  /status Node gpu
 persistentvolumeclaims PersistentVolumeClaim namespaced cdglpuwx short=pvc
  /status PersistentVolumeClaim gpu
 persistentvolumes PersistentVolume cluster cdglpuwx short=pv
  /status PersistentVolume gpu
 pods Pod namespaced cdglpuwx short=po in=all
  /attach PodAttachOptions cg
  /binding Binding c
  /ephemeralcontainers Pod gpu
  /eviction policy/v1.Eviction c
  /exec PodExecOptions cg
  /log Pod g
  /portforward PodPortForwardOptions cg
  /proxy PodProxyOptions cdgpu
  /resize Pod gpu
  /status Pod gpu
 podtemplates PodTemplate namespaced cdglpuwx
 replicationcontrollers ReplicationController namespaced cdglpuwx short=rc in=all
  /scale autoscaling/v1.Scale gpu
  /status ReplicationController gpu
 resourcequotas ResourceQuota namespaced cdglpuwx short=quota
  /status ResourceQuota gpu
 secrets Secret namespaced cdglpuwx
 serviceaccounts ServiceAccount namespaced cdglpuwx short=sa
  /token authentication.k8s.io/v1.TokenRequest c
 services Service namespaced cdglpuwx short=svc in=all
  /proxy ServiceProxyOptions cdgpu
  /status Service gpu
apiregistration.k8s.io/v1
 apiservices APIService cluster cdglpuwx in=api-extensions
  /status APIService gpu
apps/v1
 controllerrevisions ControllerRevision namespaced cdglpuwx
 daemonsets DaemonSet namespaced cdglpuwx short=ds in=all
  /status DaemonSet gpu
 deployments Deployment namespaced cdglpuwx short=deploy in=all
  /scale autoscaling/v1.Scale gpu
  /status Deployment gpu
 replicasets ReplicaSet namespaced cdglpuwx short=rs in=all
  /scale autoscaling/v1.Scale gpu
  /status ReplicaSet gpu
 statefulsets StatefulSet namespaced cdglpuwx short=sts in=all
  /scale autoscaling/v1.Scale gpu
  /status StatefulSet gpu
events.k8s.io/v1
 events Event namespaced cdglpuwx short=ev
authentication.k8s.io/v1
 selfsubjectreviews SelfSubjectReview cluster c
 tokenreviews TokenReview cluster c
authorization.k8s.io/v1
 localsubjectaccessreviews LocalSubjectAccessReview namespaced c
 selfsubjectaccessreviews SelfSubjectAccessReview cluster c
 selfsubjectrulesreviews SelfSubjectRulesReview cluster c
 subjectaccessreviews SubjectAccessReview cluster c
autoscaling/v2
 horizontalpodautoscalers HorizontalPodAutoscaler namespaced cdglpuwx short=hpa in=all
  /status HorizontalPodAutoscaler gpu
autoscaling/v1
 horizontalpodautoscalers HorizontalPodAutoscaler namespaced cdglpuwx short=hpa in=all
  /status HorizontalPodAutoscaler gpu
batch/v1
 cronjobs CronJob namespaced cdglpuwx short=cj in=all
  /status CronJob gpu
 jobs Job namespaced cdglpuwx in=all
  /status Job gpu
certificates.k8s.io/v1
 certificatesigningrequests CertificateSigningRequest cluster cdglpuwx short=csr
  /approval CertificateSigningRequest gpu
  /status CertificateSigningRequest gpu
 clustertrustbundles ClusterTrustBundle cluster cdglpuwx
 podcertificaterequests PodCertificateRequest namespaced cdglpuwx
  /status PodCertificateRequest gpu
networking.k8s.io/v1
 ingressclasses IngressClass cluster cdglpuwx
 ingresses Ingress namespaced cdglpuwx short=ing
  /status Ingress gpu
 ipaddresses IPAddress cluster cdglpuwx short=ip
 networkpolicies NetworkPolicy namespaced cdglpuwx short=netpol
 servicecidrs ServiceCIDR cluster cdglpuwx
  /status ServiceCIDR gpu
policy/v1
 poddisruptionbudgets PodDisruptionBudget namespaced cdglpuwx short=pdb
  /status PodDisruptionBudget gpu
rbac.authorization.k8s.io/v1
 clusterrolebindings ClusterRoleBinding cluster cdglpuwx
 clusterroles ClusterRole cluster cdglpuwx
 rolebindings RoleBinding namespaced cdglpuwx
 roles Role namespaced cdglpuwx
storage.k8s.io/v1
 csidrivers CSIDriver cluster cdglpuwx
 csinodes CSINode cluster cdglpuwx
  /status CSINode gpu
 csistoragecapacities CSIStorageCapacity namespaced cdglpuwx
 storageclasses StorageClass cluster cdglpuwx short=sc
 volumeattachments VolumeAttachment cluster cdglpuwx
  /status VolumeAttachment gpu
 volumeattributesclasses VolumeAttributesClass cluster cdglpuwx short=vac
admissionregistration.k8s.io/v1
 mutatingadmissionpolicies MutatingAdmissionPolicy cluster cdglpuwx in=api-extensions
 mutatingadmissionpolicybindings MutatingAdmissionPolicyBinding cluster cdglpuwx in=api-extensions
 mutatingwebhookconfigurations MutatingWebhookConfiguration cluster cdglpuwx in=api-extensions
 validatingadmissionpolicies ValidatingAdmissionPolicy cluster cdglpuwx in=api-extensions
  /status ValidatingAdmissionPolicy gpu
 validatingadmissionpolicybindings ValidatingAdmissionPolicyBinding cluster cdglpuwx in=api-extensions
 validatingwebhookconfigurations ValidatingWebhookConfiguration cluster cdglpuwx in=api-extensions
apiextensions.k8s.io/v1
 customresourcedefinitions CustomResourceDefinition cluster cdglpuwx short=crd,crds in=api-extensions
  /status CustomResourceDefinition gpu
scheduling.k8s.io/v1
 priorityclasses PriorityClass cluster cdglpuwx short=pc
coordination.k8s.io/v1
 leases Lease namespaced cdglpuwx
node.k8s.io/v1
 runtimeclasses RuntimeClass cluster cdglpuwx
discovery.k8s.io/v1
 endpointslices EndpointSlice namespaced cdglpuwx
resource.k8s.io/v1
 deviceclasses DeviceClass cluster cdglpuwx
 devicetaintrules DeviceTaintRule cluster cdglpuwx
  /status DeviceTaintRule gpu
 resourceclaims ResourceClaim namespaced cdglpuwx
  /status ResourceClaim gpu
 resourceclaimtemplates ResourceClaimTemplate namespaced cdglpuwx
 resourceslices ResourceSlice cluster cdglpuwx
flowcontrol.apiserver.k8s.io/v1
 flowschemas FlowSchema cluster cdglpuwx
  /status FlowSchema gpu
 prioritylevelconfigurations PriorityLevelConfiguration cluster cdglpuwx
  /status PriorityLevelConfiguration gpu
storagemigration.k8s.io/v1
 storageversionmigrations StorageVersionMigration cluster cdglpuwx
  /status StorageVersionMigration gpu
metrics.k8s.io/v1
 nodes NodeMetrics cluster gl
 pods PodMetrics namespaced gl
metrics.k8s.io/v1beta1
 nodes NodeMetrics cluster gl
 pods PodMetrics namespaced gl
`;

const namesAfter = (words: readonly string[], key: string): string[] =>
  words
    .find((word) => word.startsWith(key))
    ?.slice(key.length)
    .split(',') ?? [];

const verbsOf = (letters: string): string[] =>
  letters.split('').map((letter) => verbNames[letter as keyof typeof verbNames]);

function rowsOf(text: string): ApiRow[] {
  const rows: ApiRow[] = [];
  let groupVersion = '';
  let parent: ApiRow | undefined;
  for (const line of text.trim().split('\n')) {
    const [name = '', kind = '', ...rest] = line.trim().split(' ');
    if (!line.startsWith(' ')) groupVersion = name;
    else if (name.startsWith('/')) {
      const { resource, namespaced } = parent as ApiRow;
      const verbs = verbsOf(rest[0] ?? '');
      const none: readonly string[] = [];
      rows.push({
        groupVersion,
        resource: resource + name,
        kind,
        namespaced,
        verbs,
        shortNames: none,
        categories: none,
      });
    } else {
      const [scope, letters = '', ...more] = rest;
      parent = {
        groupVersion,
        resource: name,
        kind,
        namespaced: scope === 'namespaced',
        verbs: verbsOf(letters),
        shortNames: namesAfter(more, 'short='),
        categories: namesAfter(more, 'in='),
      };
      rows.push(parent);
    }
  }
  return rows;
}

export const stableApi: readonly ApiRow[] = rowsOf(table);
