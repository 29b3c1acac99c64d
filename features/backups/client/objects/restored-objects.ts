/** Decides which objects of a namespace's backup are created again, and in which order. Pure. */
import { isEphemeral } from '../../../../actors/controllers/storage/claim-note.js';
import { COPY_OF_ANNOTATION } from '../../../../schemas/federation/site-copies.js';
import { HELM_WRITERS, isRecord } from '../../../../schemas/helm/record-writers.js';
import { controllerOf, type KubeObject, type PersistentVolumeClaim } from '../../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../../schemas/meta/pod-phase.js';
import { podSpecOf } from '../../../../schemas/backups/workload-needs.js';
import { nameInAdvice } from '../../../../schemas/text/advice-text.js';

export const CLAIM = 'PersistentVolumeClaim';
export const QUOTA = 'ResourceQuota';
const LIMIT_RANGE = 'LimitRange';
export const RECORD = 'VolumeBackup.backup.troupe.dev';
/** Annotation on a Namespace until its restore is complete: `NAMESPACE TIME ID` of the backup. */
export const RESTORING = 'backup.troupe.dev/restoring';

/** Records of the past, what controllers derive, and requests that must not be made twice. */
const NEVER = [
  'Event',
  'Event.events.k8s.io',
  'Lease.coordination.k8s.io',
  'LeaseCandidate.coordination.k8s.io',
  'ControllerRevision.apps',
  'CSIStorageCapacity.storage.k8s.io',
  'PodCertificateRequest.certificates.k8s.io',
  'VolumeSnapshot.snapshot.storage.k8s.io',
  'BackupRun.backup.troupe.dev',
  'VolumeTransfer.backup.troupe.dev',
  'HelmRollback.helm.troupe.dev',
];
const RECREATED_BY_OWNER = [
  'Pod',
  'ReplicaSet.apps',
  'EndpointSlice.discovery.k8s.io',
  'ResourceClaim.resource.k8s.io',
];
const FIRST = ['Namespace', 'ServiceAccount', 'Role.rbac.authorization.k8s.io'];
const PASSIVE = [
  'Secret',
  'ConfigMap',
  CLAIM,
  'Service',
  'Endpoints',
  'EndpointSlice.discovery.k8s.io',
  'ResourceClaim.resource.k8s.io',
];
/** Annotations about the old object's binding, revisions and UIDs. */
const OUTDATED =
  /^((pv|volume|volume\.beta)\.kubernetes\.io\/|volume\.troupe\.dev\/undelete$|deployment\.kubernetes\.io\/revision$|kubernetes\.io\/service-account\.uid$|quota\.troupe\.dev\/)/;

const groupOf = ({ apiVersion }: KubeObject): string | undefined => apiVersion.split('/').at(-2);

/** Such as `Pod` or `Deployment.apps`. */
export const typeOf = (object: KubeObject): string => [object.kind, groupOf(object) ?? []].flat().join('.');
/** The name of a Role can have any character. */
export const nameOf = ({ kind, metadata }: KubeObject): string => `${kind}/${nameInAdvice(metadata.name)}`;
export const isCustom = (object: KubeObject): boolean => !/^\w*$|\.k8s\.io$/.test(groupOf(object) ?? '');

export const withoutKeys = (entries: Readonly<Record<string, string>> = {}, keys: RegExp): Record<string, string> =>
  Object.fromEntries(Object.entries(entries).filter(([key]) => !keys.test(key)));

/** False for a Namespace that is being deleted or restored, and so has only a part of its objects. */
export const isSettled = ({ metadata }: KubeObject): boolean =>
  !metadata.deletionTimestamp && !metadata.annotations?.[RESTORING];

/** False for what a new namespace has too, and for what a restore neither brings back nor conflicts with. */
export function isContent(object: KubeObject): boolean {
  const { namespace, name } = object.metadata;
  if ([...NEVER, 'Namespace', RECORD].includes(typeOf(object))) return false;
  if (namespace === 'default' && name === 'kubernetes' && /^(Service|Endpoints|EndpointSlice)$/.test(object.kind))
    return false;
  return !['ServiceAccount/default', 'ConfigMap/kube-root-ca.crt'].includes(nameOf(object));
}

function isRestored(object: KubeObject, all: readonly KubeObject[]): boolean {
  const [type, owner, { metadata, status }] = [typeOf(object), controllerOf(object), object];
  // A claim that is being deleted stays in use for as long as its pod runs.
  if (type === CLAIM) return !isEphemeral(object as PersistentVolumeClaim);
  if (metadata.deletionTimestamp || metadata.annotations?.[COPY_OF_ANNOTATION]) return false;
  if (owner && RECREATED_BY_OWNER.includes(type)) return false;
  if (type === 'Pod') return !isTerminalPhase(status?.phase);
  if (type === 'Job.batch') {
    const conditions: { type: string; status: string }[] = status?.conditions ?? [];
    return owner?.kind !== 'CronJob' && !conditions.some((one) => one.status === 'True' && one.type !== 'Suspended');
  }
  if (type === 'Endpoints' && all.some((one) => nameOf(one) === `Service/${metadata.name}` && one['spec'].selector))
    return false;
  return FIRST.includes(type) || isContent(object);
}

/**
 * Whether the object is created before the quotas, which may be lower than what the namespace used. It makes no pod, and
 * lets nobody into the namespace. Kinds such as NetworkPolicy, and the policies of service meshes, only restrict.
 */
export const isBeforeQuotas = (object: KubeObject): boolean =>
  [...FIRST, ...PASSIVE, LIMIT_RANGE].includes(typeOf(object)) || object.kind.endsWith('Policy');

/**
 * Pods find their policies and Secrets, and operators find what they had created, so that they generate no new
 * passwords. A bare pod gets its share of a quota before a controller's pods can take it.
 */
function rankOf(object: KubeObject): number {
  const type = typeOf(object);
  if (FIRST.includes(type)) return FIRST.indexOf(type) - FIRST.length;
  if (PASSIVE.includes(type)) return 0;
  if (isBeforeQuotas(object)) return 1;
  if (type === QUOTA) return 2;
  if (isCustom(object)) return 6;
  if (type === 'Pod') return 4;
  return podSpecOf(object) ? 5 : 3;
}

/** Removes what the cluster had assigned. The UID, owners and field managers stay for `ObjectWriter`. */
function toDraft(stored: KubeObject): KubeObject {
  const { status: _, ...object } = stored;
  const annotations = withoutKeys(object.metadata.annotations, OUTDATED);
  const draft = { ...structuredClone(object), metadata: { ...object.metadata, annotations } } as KubeObject;
  const [type, { spec }] = [typeOf(draft), draft];
  if (type === 'Service' && spec.clusterIP !== 'None') spec.clusterIP = spec.clusterIPs = undefined;
  if (type === 'Pod') spec.nodeName = spec.ephemeralContainers = spec.priority = undefined;
  if (type === CLAIM) spec.dataSource = spec.dataSourceRef = undefined;
  if (type === 'Secret' && draft['type'] === 'kubernetes.io/service-account-token')
    return { ...draft, data: undefined };
  // Without the annotation, a Helm record would count as the work of the user who restores it.
  if (type === 'Secret' && isRecord(draft)) draft.metadata.annotations = { [HELM_WRITERS]: '[]', ...annotations };
  if (type === 'Job.batch' && !spec.manualSelector) {
    spec.selector = undefined;
    for (const { metadata } of [draft, spec.template])
      metadata.labels = withoutKeys(metadata.labels, /controller-uid$/);
  }
  return draft;
}

/** The Namespace is the first. */
export const selectRestored = (objects: readonly KubeObject[]): KubeObject[] =>
  objects
    .filter((object) => isRestored(object, objects))
    .sort((a, b) => rankOf(a) - rankOf(b))
    .map(toDraft);
