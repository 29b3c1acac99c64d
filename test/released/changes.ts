/**
 * Describes how a release's objects changed, one line per difference: `Lease kube-node-lease/node-1 spec.renewTime`,
 * `Pod shop/db-0 created`.
 */
import { isDeepStrictEqual } from 'node:util';
import { nameOf } from '../harness/releases/all-objects.js';
import type { StoredObject } from '../harness/releases/release.js';
import { kinds } from '../../schemas/kind-registry.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import { withZeroValues } from '../../schemas/openapi/zero-values.js';

const nightRun = {
  by: 'a CronJob runs when it is due',
  change: /^(Job|Pod|CronJob) shop\/nightly(-\S+ created| status\S*)$/,
};

/**
 * The changes that current controllers and agents may make to a release's stored objects. When you add a controller
 * that acts on such objects, add the narrowest possible entry here. Any other change is a bug.
 */
const allowedChanges: readonly { readonly by: string; readonly change: RegExp }[] = [
  { by: 'the agent of a node renews its lease', change: /^Lease kube-node-lease\/\S+ spec\.renewTime$/ },
  { by: 'the agent of a node reports', change: /^Node \S+ status\.conditions\.\d\.lastHeartbeatTime$/ },
  {
    by: 'a node says which machine it is, and at which port its own side answers',
    change: /^Node \S+ status\.(nodeInfo\.(machineID|systemUUID)|daemonEndpoints\.kubeletEndpoint\.Port)$/,
  },
  {
    by: 'the Service of the API and its endpoints follow the address and port at which it is served',
    change:
      /^(Service default\/kubernetes spec\.ports\.0\.targetPort|Endpoints default\/kubernetes subsets(\.0\.(ports\.0\.port|notReadyAddresses\.0\.ip))?|EndpointSlice default\/kubernetes (metadata\.generation|endpoints\.0(\.addresses\.0)?|ports\.0\.port))$/,
  },
  {
    by: 'other API servers are told of the authority that signs for front proxies alone',
    change:
      /^ConfigMap kube-system\/extension-apiserver-authentication data\.requestheader-(client-ca-file|uid-headers)$/,
  },
  { by: 'DaemonSets that were only stored get their pods', change: /^Pod shop\/logs-\w{5} created$/ },
  { by: 'StatefulSets that were only stored get their pods', change: /^Pod shop\/db-[01] created$/ },
  { by: 'these come with their claims', change: /^PersistentVolumeClaim shop\/data-db-[01] created$/ },
  { by: 'a claim gets a folder as its volume', change: /^PersistentVolume pvc-[\da-f-]{36} created$/ },
  {
    by: 'a built-in volume gets a note of its claim, for an undelete',
    change: /^PersistentVolume \S+ metadata\.annotations\.volume\.troupe\.dev\/claim$/,
  },
  { by: 'the provisioner reads namespaces', change: /^ClusterRole system:controller:folder-provisioner rules\.5$/ },
  { by: 'the class that such volumes are of is made once', change: /^StorageClass standard created$/ },
  { by: 'both have revisions', change: /^ControllerRevision shop\/(logs|db)-\w+ created$/ },
  { by: 'Jobs that were only stored run', change: /^Pod shop\/import-\w{5} created$/ },
  { by: 'they say so', change: /^Job shop\/import status\.\w+$/ },
  {
    by: 'the account of the CronJob controller tells when such Jobs ran first',
    change: /^ServiceAccount kube-system\/cronjob-controller created$/,
  },
  { by: 'both say how far they are', change: /^(DaemonSet shop\/logs|StatefulSet shop\/db) status\.\w+$/ },
  {
    by: 'an autoscaler that was only stored says how its target stands',
    change:
      /^HorizontalPodAutoscaler shop\/web status\.(conditions|currentMetrics(\.0\.resource\.current\.\w+)?|currentReplicas|desiredReplicas)$/,
  },
  { by: 'Services say where they lead', change: /^EndpointSlice shop\/(web|outside|db)-\w{5} created$/ },
  {
    by: 'a policy says which generation of it was looked through',
    change: /^ValidatingAdmissionPolicy few-replicas status\.(observedGeneration|typeChecking)$/,
  },
  {
    by: 'a load balancer has the addresses of the nodes, where Services lead to their pods',
    change: /^Service shop\/\S+ status\.loadBalancer\.ingress$/,
  },
  { by: 'quotas say what is used of them', change: /^ResourceQuota shop\/limits status\.(hard|used)$/ },
  { by: 'Services say where they lead to older clients, too', change: /^Endpoints shop\/(web|outside|db) created$/ },
  {
    by: 'the cluster has a DNS, whose Service has the address that pods are given',
    change: /^(Service kube-system\/kube-dns|IPAddress 10\.96\.0\.10|EndpointSlice kube-system\/kube-dns) created$/,
  },
  {
    by: 'what pods use is read by a role that view, edit and admin take in',
    change: /^ClusterRole (troupe:metrics-reader created|(admin|edit|view) rules\.\d+(\.\S+)?)$/,
  },
  {
    by: "controllers that Kubernetes doesn't have, or that do more here, have roles for that",
    change:
      /^(Cluster)?Role(Binding)? (kube-system\/)?system:controller:(default-storage-class-controller|folder-provisioner|site-placement-controller|site-healing-controller|replacement-controller|bootstrap-signer:token-cleaner|cronjob-controller|ingress-controller|gateway-controller|member-link|federation-controller|log-sink-controller|helm-controller|alert-receiver-controller|backup-controller) created$/,
  },
  {
    by: 'users of a namespace may use its backups',
    change: /^ClusterRole troupe:volume-backup-(reader|user) created$/,
  },
  { by: 'edit and admin may inject faults into pods', change: /^ClusterRole troupe:pod-fault-user created$/ },
  { by: 'a FlowSchema says whether its level exists', change: /^FlowSchema \S+ status\.conditions$/ },
  { by: 'a node says which features it has', change: /^Node \S+ status\.declaredFeatures(\.\d)?$/ },
  {
    by: 'a cluster that enforced no access rules gets proposed bindings, and the annotation for a rollback',
    change: /^(Secret kube-system\/troupe-proposed-bindings created|Namespace kube-system metadata\.annotations)$/,
  },
  { by: 'view, edit and admin may read pods/placement', change: /^ClusterRole system:aggregate-to-view rules\.12$/ },
  { by: 'a node reports its new version', change: /^Node \S+ status\.nodeInfo\.kubeletVersion$/ },
  { by: 'a condition message was reworded', change: /^Gateway shop\/public status\.conditions\.1\.message$/ },
  { by: 'a Gateway has the condition ResolvedRefs', change: /^Gateway shop\/public status\.conditions\.2$/ },
  {
    by: 'a request is deleted an hour after its approval, as in Kubernetes',
    change: /^CertificateSigningRequest troupe-user-\w{5} deleted$/,
  },
  {
    by: 'Kubernetes 1.37 adds roles',
    change:
      /^ClusterRole(Binding)? system:(cluster-trust-bundle-discovery|controller:(kube-apiserver-serving-clustertrustbundle-publisher|podcertificaterequestcleaner|storage-version-migrator-controller)) created$/,
  },
  {
    by: 'Kubernetes 1.37 adds rules to roles',
    change:
      /^ClusterRole system:(controller:device-taint-eviction-controller rules\.[67]|controller:node-controller rules\.5|kube-scheduler rules\.27|node rules\.2[56])$/,
  },
  { by: 'a new API group is registered', change: /^APIService v1\.storagemigration\.k8s\.io created$/ },
  { by: 'the CA is published', change: /^ClusterTrustBundle kubernetes\.io:kube-apiserver-serving:\w+ created$/ },
  { by: 'a bound claim has the condition Unused', change: /^PersistentVolumeClaim shop\/\S+ status\.conditions$/ },
  {
    by: 'a StatefulSet gets a new default when it is written',
    change: /^StatefulSet shop\/db spec\.updateStrategy\.rollingUpdate\.maxUnavailable$/,
  },
  {
    by: 'a chart whose repository is down is retried',
    change: /^HelmChart shop\/shop status\.(failures|nextAttemptTime)$/,
  },
  {
    by: 'a HelmChart has a new field for the objects that an upgrade kept',
    change:
      /^CustomResourceDefinition helmcharts\.helm\.troupe\.dev (metadata\.(generation|annotations)|spec\.\S+\.keptObjects)$/,
  },
  {
    by: 'a sink that is down falls behind',
    change: /^LogSink central status\.(lagSeconds|pendingBytes|conditions\.0\.\w+)$/,
  },
  {
    by: 'a sink has a new field for the Events that only a host holds',
    change: /^LogSink central status\.heldEvents$/,
  },
  {
    by: 'a receiver has a new field for the alerts that it could not post',
    change:
      /^(AlertReceiver on-call status\.unposted|CustomResourceDefinition alertreceivers\.troupe\.dev (metadata\.(generation|annotations)|spec\.\S+\.unposted))$/,
  },
  {
    by: 'a Site has new fields for healing and reservation',
    change:
      /^CustomResourceDefinition sites\.troupe\.dev (metadata\.(generation|annotations)|spec\.\S+\.(healing|reserved|spec\.x-kubernetes-validations|status\.properties))$/,
  },
  {
    by: 'the description of a Site says that a new one is reserved',
    change:
      /^CustomResourceDefinition sites\.troupe\.dev (metadata\.annotations\.troupe\.dev\/schema-revision|spec\.\S+\.reserved\.description)$/,
  },
  {
    by: "a HelmChart's status lists the steps of its rollout",
    change:
      /^CustomResourceDefinition helmcharts\.helm\.troupe\.dev (metadata\.(generation|annotations(\.troupe\.dev\/schema-revision)?)|spec\.\S+\.rolloutSteps)$/,
  },
  {
    by: 'a Placement has the new value DuplicateAll',
    change:
      /^CustomResourceDefinition placements\.troupe\.dev (metadata\.(generation|annotations)|spec\.\S+\.replicas\.(description|enum\.[12]))$/,
  },
  {
    by: "a Placement's status lists Helm releases",
    change:
      /^CustomResourceDefinition placements\.troupe\.dev (metadata\.annotations\.troupe\.dev\/schema-revision|spec\.\S+\.status\.properties\.releases)$/,
  },
  {
    by: "an Allocation's failure has a new field for its version",
    change:
      /^CustomResourceDefinition allocations\.troupe\.dev (metadata\.(generation|annotations)|spec\.\S+\.failures\.items\.properties\.version)$/,
  },
  {
    by: 'controllers delete the objects that a rollout has retained',
    change: /^ClusterRole system:controller:(federation-controller rules\.7|site-placement-controller rules\.11)$/,
  },
  {
    by: 'the healing controller assigns a spare to the successor of its primary',
    change: /^ClusterRole system:controller:site-healing-controller rules\.6$/,
  },
  {
    by: 'the backup types are updated together, and a VolumeTransfer can name a snapshot',
    change:
      /^CustomResourceDefinition \w+\.backup\.troupe\.dev (metadata\.(generation|annotations)|spec\.\S+\.(snapshot|spec\.x-kubernetes-validations\.4))$/,
  },
  {
    by: 'a BackupPolicy can limit how many nodes back up at once',
    change: /^CustomResourceDefinition backuppolicies\.backup\.troupe\.dev spec\.\S+\.nodesAtOnce$/,
  },
  { by: 'a pod reports its total resources', change: /^Pod shop\/\S+ status\.(resources|allocatedResources)$/ },
];

/**
 * 531b6ce stored CronJobs without running them, so no missed run is started. For later releases, the most recent missed
 * run is started.
 */
export const allowedChangesOf = (release: string) =>
  release === '531b6ce' ? allowedChanges : [...allowedChanges, nightRun];

/** What a release itself still wrote between listing its objects and stopping. Listing a kind installs its definition. */
export const isWrittenAfterListing = (release: string, change: string): boolean =>
  /^(LogSink central status\.lagSeconds|HelmChart shop\/shop status\.(failures|nextAttemptTime))$/.test(change) ||
  (release === '25f69c8' &&
    /^CustomResourceDefinition (clusterprofiles|service(ex|im)ports|works)\.multicluster\.x-k8s\.io created$/.test(
      change,
    ));

export function changesOf(before: readonly StoredObject[], now: ReadonlyMap<string, StoredObject>): string[] {
  // Match by UID, because one object may be listed in several API versions. Objects without a UID are not stored.
  const known = new Set([undefined, ...before.map(({ metadata }) => metadata.uid)]);
  const created = [...now.values()].filter(({ metadata }) => !known.has(metadata.uid));
  const changed = before.flatMap((object) => {
    const after = now.get(nameOf(object));
    const paths = after ? differences(asListed(object), asListed(after)) : ['deleted'];
    return paths.map((path) => `${titleOf(object)} ${path}`);
  });
  return [...created.map((object) => `${titleOf(object)} created`), ...changed];
}

/** The objects that are gone, were recreated or are terminating. */
export const lossesOf = (before: readonly StoredObject[], now: ReadonlyMap<string, StoredObject>): string[] =>
  changesOf(before, now).filter((change) => / (deleted|metadata\.(uid|deletionTimestamp))$/.test(change));

/** The object as kubectl prints it, without its resourceVersion, and with the zero values that releases omitted. */
function asListed(object: StoredObject): StoredObject {
  const { resourceVersion: _, managedFields: __, ...metadata } = object['metadata'];
  const kind = kinds.find((one) => one.kind === object['kind'] && apiVersionOf(one) === object['apiVersion']);
  return withZeroValues({ ...object, metadata }, kind?.schema ?? '');
}

function titleOf({ kind, metadata }: StoredObject): string {
  return `${kind} ${metadata.namespace ? `${metadata.namespace}/` : ''}${metadata.name}`;
}

/** The paths of the deepest values that differ. */
function differences(before: unknown, after: unknown, path: readonly string[] = []): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!isNested(before) || !isNested(after)) return [path.join('.')];
  const fields = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...fields].flatMap((field) => differences(before[field], after[field], [...path, field]));
}

const isNested = (value: unknown): value is StoredObject => typeof value === 'object' && value !== null;
